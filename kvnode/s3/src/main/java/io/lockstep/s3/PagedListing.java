package io.lockstep.s3;

import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.CommonPrefix;
import software.amazon.awssdk.services.s3.model.S3Object;
import software.amazon.awssdk.services.s3.model.S3Response;

/**
 * Lists one folder, page by page. The listing ends only when the server says so, because a truncated listing would look
 * like an older archive.
 *
 * <p>Some servers know only the first version of ListObjects, and answer the second with a first page that has no
 * continuation token. The rest is then requested with a marker.
 *
 * <p>Others, such as rclone's, sort by time, and honour the start key only if it exists. So the start key is never that
 * of an object, and once a name is out of order, the whole folder is read.
 */
final class PagedListing {
    private static final int MAX_PAGE = 1_000;

    /** A versioned bucket answers with empty pages while it skips deleted objects. */
    private static final int MAX_EMPTY_PAGES = 10_000;

    private final String bucket;
    private final String folder;
    private final String after;
    private final int limit;
    private final SortedMap<String, Long> sizes = new TreeMap<>();
    private @Nullable Page last;
    private int emptyPages;
    private String lastKey;
    private boolean isUnordered;

    /** @param token empty if the server gave none */
    record Page(List<S3Object> objects, List<CommonPrefix> folders, boolean isTruncated, String token) {}

    PagedListing(String bucket, String folder, String after, int limit) {
        this.bucket = bucket;
        this.folder = folder;
        this.after = after;
        this.limit = limit;
        this.lastKey = after.isEmpty() ? folder : folder + after + "!";
    }

    boolean hasMore() {
        return last == null || (last.isTruncated() && (isUnordered || sizes.size() < limit));
    }

    Page fetch(S3Client s3) {
        int count = last == null ? Math.min(limit, MAX_PAGE) : MAX_PAGE;
        if (last != null && last.token().isEmpty()) {
            var page = s3.listObjects(
                    list -> list.bucket(bucket).prefix(folder).delimiter("/").marker(lastKey));
            return new Page(page.contents(), page.commonPrefixes(), isTruncated(page, page.isTruncated(), ""), "");
        }
        var page = s3.listObjectsV2(list -> list.bucket(bucket)
                .prefix(folder)
                .delimiter("/")
                .maxKeys(count)
                .startAfter(last != null || after.isEmpty() ? null : lastKey)
                .continuationToken(last == null ? null : last.token()));
        String token = Objects.requireNonNullElse(page.nextContinuationToken(), "");
        return new Page(page.contents(), page.commonPrefixes(), isTruncated(page, page.isTruncated(), token), token);
    }

    /** The SDK parses any web page as an empty listing. */
    private static boolean isTruncated(S3Response page, @Nullable Boolean said, String token) {
        String type = page.sdkHttpResponse().firstMatchingHeader("Content-Type").orElse("xml");
        if (said == null && token.isEmpty() && type.contains("html")) {
            throw new SetupException(
                    "the response is not a bucket listing: check that the endpoint is the address of S3's API");
        }
        return Objects.requireNonNullElse(said, !token.isEmpty());
    }

    void add(Page page) throws IOException {
        String before = lastKey;
        for (S3Object object : page.objects()) {
            isUnordered |= object.key().compareTo(lastKey) < 0;
            lastKey = object.key();
            put(lastKey, object.size());
        }
        for (CommonPrefix child : page.folders()) {
            lastKey = child.prefix().compareTo(lastKey) > 0 ? child.prefix() : lastKey;
            put(child.prefix(), 0);
        }
        if (page.isTruncated()
                && lastKey.equals(before)
                && last != null
                && (page.token().equals(last.token()) || ++emptyPages > MAX_EMPTY_PAGES)) {
            throw new IOException("the store cuts its listing of /" + folder
                    + " short, and does not continue it: use a server that supports ListObjectsV2");
        }
        while (sizes.size() > limit) {
            sizes.remove(sizes.lastKey());
        }
        last = page;
    }

    private void put(String key, long bytes) {
        if (key.startsWith(folder) && key.compareTo(folder + after) > 0) {
            sizes.put(key.substring(folder.length()), bytes);
        }
    }

    SortedMap<String, Long> sizes() {
        return sizes;
    }
}
