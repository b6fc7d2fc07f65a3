package io.lockstep.s3;

import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.DeleteMarkerEntry;
import software.amazon.awssdk.services.s3.model.ObjectVersion;

/** The versions of one object. In a bucket with versioning, a deletion only hides them behind a marker. */
record ObjectVersions(String bucket, String key) {
    /** Deletes the delete markers last, after all versions are gone. Otherwise the object would reappear. */
    void delete(S3Client s3) {
        var page = s3.listObjectVersions(list -> list.bucket(bucket).prefix(key));
        for (ObjectVersion version : page.versions()) {
            delete(s3, version.key(), version.versionId());
        }
        if (!Boolean.TRUE.equals(page.isTruncated())) {
            for (DeleteMarkerEntry marker : page.deleteMarkers()) {
                delete(s3, marker.key(), marker.versionId());
            }
        }
    }

    private void delete(S3Client s3, String listed, String version) {
        if (listed.equals(key)) {
            s3.deleteObject(delete -> delete.bucket(bucket).key(key).versionId(version));
        }
    }
}
