package io.lockstep.s3;

import io.lockstep.node.archive.store.Store;
import io.lockstep.proto.failure.ExceptionMessages;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.Optional;
import java.util.SortedMap;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import software.amazon.awssdk.core.exception.RetryableException;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.http.ContentStreamProvider;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.GetObjectResponse;
import software.amazon.awssdk.services.s3.model.NoSuchKeyException;
import software.amazon.awssdk.services.s3.model.S3Exception;
import software.amazon.awssdk.utils.Md5Utils;

/** The objects below one prefix of a bucket. */
final class S3Store implements Store {
    private static final Logger LOG = LoggerFactory.getLogger(S3Store.class);
    private static final int NOT_IMPLEMENTED = 501;

    private final S3Url url;
    private final String bucket;
    private final String prefix;
    private final Supplier<AwsSettings> settings;
    private final Duration silence;

    /** Made by the first call, since the search for credentials and a region may take seconds. Guarded by this. */
    private @Nullable S3Connection connection;

    /** Only one thread deletes. */
    private boolean hasWarnedOfVersions;

    S3Store(S3Url url, Supplier<AwsSettings> settings, Duration silence) {
        this.url = url;
        this.bucket = url.bucket();
        this.prefix = url.prefix();
        this.settings = settings;
        this.silence = silence;
    }

    private synchronized S3Connection connection() throws IOException {
        try {
            if (connection == null) {
                connection = new S3Connection(url, settings.get(), silence);
            }
            return connection;
        } catch (RuntimeException failed) {
            throw new IOException(FailureMessages.ofSetup(failed));
        }
    }

    @Override
    public void put(String name, byte[] content) throws IOException {
        String md5 = Md5Utils.md5AsBase64(content);
        RequestBody body = RequestBody.fromContentProvider(
                ContentStreamProvider.fromByteArrayUnsafe(content), content.length, "application/octet-stream");
        call(
                "s3:PutObject",
                s3 -> s3.putObject(put -> put.bucket(bucket).key(prefix + name).contentMD5(md5), body));
    }

    @Override
    public Optional<byte[]> get(String name) throws IOException {
        return call("s3:GetObject", s3 -> {
            try {
                return Optional.of(s3.getObject(get -> get.bucket(bucket).key(prefix + name), S3Store::read));
            } catch (NoSuchKeyException missing) {
                return Optional.empty();
            }
        });
    }

    /** Asks the SDK to retry if the connection breaks, so that this is not mistaken for a damaged object. */
    private static byte[] read(GetObjectResponse response, InputStream body) {
        try {
            byte[] bytes = body.readNBytes(MAX_OBJECT_BYTES);
            if (response.contentLength() != null
                    && bytes.length < Math.min(response.contentLength(), MAX_OBJECT_BYTES)) {
                throw new IOException("the response ends early");
            }
            return bytes;
        } catch (IOException e) {
            throw RetryableException.create(ExceptionMessages.of(e), e);
        }
    }

    @Override
    public SortedMap<String, Long> list(String folder, String after, int limit) throws IOException {
        PagedListing listing = new PagedListing(bucket, prefix + folder, after, limit);
        while (listing.hasMore()) {
            listing.add(call("s3:ListBucket", listing::fetch));
        }
        return listing.sizes();
    }

    @Override
    public void delete(String name) throws IOException {
        var deleted = call(
                "s3:DeleteObject",
                s3 -> s3.deleteObject(delete -> delete.bucket(bucket).key(prefix + name)));
        if (Boolean.TRUE.equals(deleted.deleteMarker())
                && !call("s3:DeleteObjectVersion", s3 -> deleteVersions(s3, name))
                && !hasWarnedOfVersions) {
            hasWarnedOfVersions = true;
            LOG.warn(
                    "the bucket {} keeps the versions of expired objects, so it never shrinks: allow s3:ListBucketVersions and"
                            + " s3:DeleteObjectVersion, or give it a rule that expires noncurrent versions",
                    bucket);
        }
    }

    /** Returns false if the bucket's owner protects the versions, by permissions or by a lock. */
    private boolean deleteVersions(S3Client s3, String name) {
        try {
            new ObjectVersions(bucket, prefix + name).delete(s3);
            return true;
        } catch (S3Exception refused) {
            if (refused.statusCode() >= 500 && refused.statusCode() != NOT_IMPLEMENTED) {
                throw refused;
            }
            return false;
        }
    }

    private <T> T call(String permission, Function<S3Client, T> request) throws IOException {
        S3Connection open = connection();
        try {
            return open.call(request);
        } catch (RuntimeException failed) {
            throw new IOException(open.failures().ofStore(permission, failed));
        }
    }

    @Override
    public synchronized void close() {
        if (connection != null) {
            connection.close();
        }
    }
}
