package io.lockstep.node.site.source;

/**
 * The newest revision of another site. It includes every write acknowledged there before the request.
 *
 * @param epoch the epoch in which that site leads; 0 for a plain etcd, or before any switch or promotion
 * @param etcd whether the source lacks the {@code Sites} service, as etcd does
 * @param timeline the id of that site's newest timeline; 0 if it has none
 * @param termId the id of the term in which that site wrote the revision; 0 if it has none
 */
public record SourceHeadRevision(long revision, long clusterId, long epoch, boolean etcd, long timeline, long termId) {}
