// Package contract runs the tests that Kubernetes exports for any storage on a cluster of several members. Kubernetes'
// own packages run them only on a single one. The cluster must be new, and notify idle watches every second.
package contract

import (
	"context"
	"testing"

	"k8s.io/apiserver/pkg/features"
	"k8s.io/apiserver/pkg/storage"
	"k8s.io/apiserver/pkg/storage/etcd3"
	k8s "k8s.io/apiserver/pkg/storage/testing"
	"k8s.io/apiserver/pkg/util/feature"
	gates "k8s.io/component-base/featuregate/testing"
)

type test func(context.Context, *testing.T, *store)

func plain(run func(context.Context, *testing.T, storage.Interface)) test {
	return func(ctx context.Context, t *testing.T, s *store) { run(ctx, t, s) }
}

func run(t *testing.T, name string, body test) {
	t.Run(name, func(t *testing.T) { body(t.Context(), t, openEmptyStore(t)) })
}

func allowUnsafeDeletion(t *testing.T, allowed bool) {
	gates.SetFeatureGateDuringTest(t, feature.DefaultFeatureGate, features.AllowUnsafeMalformedObjectDeletion, allowed)
}

func TestContract(t *testing.T) {
	allowUnsafeDeletion(t, false)
	// The first test watches from revision 1, so it must run before any compaction.
	run(t, "WatchSemantics", plain(k8s.RunWatchSemantics))
	run(t, "CreateWithTTL", plain(k8s.RunTestCreateWithTTL))
	run(t, "CreateWithKeyExist", plain(k8s.RunTestCreateWithKeyExist))
	run(t, "UnconditionalDelete", plain(k8s.RunTestUnconditionalDelete))
	run(t, "ConditionalDelete", plain(k8s.RunTestConditionalDelete))
	run(t, "DeleteWithSuggestion", plain(k8s.RunTestDeleteWithSuggestion))
	run(t, "DeleteWithSuggestionAndConflict", plain(k8s.RunTestDeleteWithSuggestionAndConflict))
	run(t, "DeleteWithConflict", plain(k8s.RunTestDeleteWithConflict))
	run(t, "DeleteWithSuggestionOfDeletedObject", plain(k8s.RunTestDeleteWithSuggestionOfDeletedObject))
	run(t, "ValidateDeletionWithSuggestion", plain(k8s.RunTestValidateDeletionWithSuggestion))
	run(t, "ValidateDeletionWithOnlySuggestionValid", plain(k8s.RunTestValidateDeletionWithOnlySuggestionValid))
	run(t, "PreconditionalDeleteWithSuggestion", plain(k8s.RunTestPreconditionalDeleteWithSuggestion))
	run(t, "PreconditionalDeleteWithOnlySuggestionPass", plain(k8s.RunTestPreconditionalDeleteWithOnlySuggestionPass))
	run(t, "GetListRecursivePrefix", plain(k8s.RunTestGetListRecursivePrefix))
	run(t, "GuaranteedUpdateWithTTL", plain(k8s.RunTestGuaranteedUpdateWithTTL))
	run(t, "GuaranteedUpdateWithConflict", plain(k8s.RunTestGuaranteedUpdateWithConflict))
	run(t, "GuaranteedUpdateWithSuggestionAndConflict", plain(k8s.RunTestGuaranteedUpdateWithSuggestionAndConflict))
	run(t, "ListPaging", plain(k8s.RunTestListPaging))
	run(t, "NamespaceScopedList", plain(k8s.RunTestNamespaceScopedList))
	run(t, "KeySchema", plain(k8s.RunTestKeySchema))
	run(t, "Watch", plain(k8s.RunTestWatch))
	run(t, "DeleteTriggerWatch", plain(k8s.RunTestDeleteTriggerWatch))
	run(t, "WatchFromNonZero", plain(k8s.RunTestWatchFromNonZero))
	run(t, "DelayedWatchDelivery", plain(k8s.RunTestDelayedWatchDelivery))
	run(t, "WatchContextCancel", plain(k8s.RunTestWatchContextCancel))
	run(t, "WatcherTimeout", plain(k8s.RunTestWatcherTimeout))
	run(t, "WatchInitializationSignal", plain(k8s.RunTestWatchInitializationSignal))
	run(t, "ClusterScopedWatch", plain(k8s.RunTestClusterScopedWatch))
	run(t, "NamespaceScopedWatch", plain(k8s.RunTestNamespaceScopedWatch))
	run(t, "SendInitialEventsBackwardCompatibility", plain(k8s.RunSendInitialEventsBackwardCompatibility))
	run(t, "WatchSemanticInitialEventsExtended", plain(k8s.RunWatchSemanticInitialEventsExtended))
	run(t, "WatchListMatchSingle", plain(k8s.RunWatchListMatchSingle))
	run(t, "WatchErrorIsBlockingFurtherEvents", func(ctx context.Context, t *testing.T, s *store) {
		k8s.RunWatchErrorIsBlockingFurtherEvents(ctx, t, s)
	})
	run(t, "ListResourceVersionMatch", func(ctx context.Context, t *testing.T, s *store) {
		k8s.RunTestListResourceVersionMatch(ctx, t, s)
	})
	run(t, "GuaranteedUpdateChecksStoredData", func(ctx context.Context, t *testing.T, s *store) {
		k8s.RunTestGuaranteedUpdateChecksStoredData(ctx, t, s)
	})
	run(t, "TransformationFailure", func(ctx context.Context, t *testing.T, s *store) {
		k8s.RunTestTransformationFailure(ctx, t, s)
	})
	run(t, "WatchError", func(ctx context.Context, t *testing.T, s *store) {
		k8s.RunTestWatchError(ctx, t, s)
	})
	run(t, "WatchDeleteEventObjectHaveLatestRV", func(ctx context.Context, t *testing.T, s *store) {
		k8s.RunTestWatchDeleteEventObjectHaveLatestRV(ctx, t, s, true, false, nil)
	})
	run(t, "WatchMultiKeyTransaction", func(ctx context.Context, t *testing.T, s *store) {
		k8s.RunTestWatchMultiKeyTransaction(ctx, t, s, s.client.Client)
	})
	run(t, "Get", func(ctx context.Context, t *testing.T, s *store) {
		k8s.RunTestGet(ctx, t, s, s.raiseRevision)
	})
	run(t, "DeleteOnce", func(ctx context.Context, t *testing.T, s *store) {
		k8s.RunTestDeleteOnce(ctx, t, s, "", codec)
	})
	run(t, "UpdateOnce", func(ctx context.Context, t *testing.T, s *store) {
		k8s.RunTestUpdateOnce(ctx, t, s, "", codec)
	})
	run(t, "OptimisticConcurrency", func(ctx context.Context, t *testing.T, s *store) {
		k8s.RunTestOptimisticConcurrency(ctx, t, s, false, s.recorder)
	})
	run(t, "Create", func(ctx context.Context, t *testing.T, s *store) {
		k8s.RunTestCreate(ctx, t, s, s.requireKey)
	})
	run(t, "GuaranteedUpdate", func(ctx context.Context, t *testing.T, s *store) {
		k8s.RunTestGuaranteedUpdate(ctx, t, s, s.requireKey)
	})
	run(t, "List", func(ctx context.Context, t *testing.T, s *store) {
		k8s.RunTestList(ctx, t, s, s.compact, false, s.recorder)
	})
	run(t, "ConsistentList", func(ctx context.Context, t *testing.T, s *store) {
		k8s.RunTestConsistentList(ctx, t, s, s.raiseRevision, false, true, false)
	})
	run(t, "GetListNonRecursive", func(ctx context.Context, t *testing.T, s *store) {
		k8s.RunTestGetListNonRecursive(ctx, t, s.raiseRevision, s)
	})
	run(t, "ListContinuation", func(ctx context.Context, t *testing.T, s *store) {
		k8s.RunTestListContinuation(ctx, t, s, nil)
	})
	run(t, "ListPaginationRareObject", func(ctx context.Context, t *testing.T, s *store) {
		k8s.RunTestListPaginationRareObject(ctx, t, s, nil)
	})
	run(t, "ListContinuationWithFilter", func(ctx context.Context, t *testing.T, s *store) {
		k8s.RunTestListContinuationWithFilter(ctx, t, s, nil)
	})
	run(t, "ListInconsistentContinuation", func(ctx context.Context, t *testing.T, s *store) {
		k8s.RunTestListInconsistentContinuation(ctx, t, s, s.compact)
	})
	run(t, "Stats", func(ctx context.Context, t *testing.T, s *store) {
		k8s.RunTestStats(ctx, t, s, codec, &s.transformer, false)
	})
	run(t, "CompactRevision", func(ctx context.Context, t *testing.T, s *store) {
		k8s.RunTestCompactRevision(ctx, t, s, s.raiseRevision, s.compact)
	})
	run(t, "WatchFromZero", func(ctx context.Context, t *testing.T, s *store) {
		k8s.RunTestWatchFromZero(ctx, t, s, s.compact)
	})
	run(t, "ProgressNotify", func(ctx context.Context, t *testing.T, s *store) {
		k8s.RunOptionalTestProgressNotify(ctx, t, s, s.raiseRevision)
	})
	run(t, "WatchDispatchBookmarkEvents", func(ctx context.Context, t *testing.T, s *store) {
		k8s.RunTestWatchDispatchBookmarkEvents(ctx, t, s, false)
	})
	run(t, "GetListWithoutErrorAggregation", func(ctx context.Context, t *testing.T, s *store) {
		k8s.RunTestGetListWithoutErrorAggregation(ctx, t, s, corruptionError())
	})

	allowUnsafeDeletion(t, true)
	run(t, "DeleteWithConflictAndMissingExpectedTransformOrDecodeError", func(ctx context.Context, t *testing.T, s *store) {
		k8s.RunTestDeleteWithConflictAndMissingExpectedTransformOrDecodeError(ctx, t, s, s.transformer.failing.Store)
	})
	run(t, "DeleteExpectedTransformOrDecodeError", func(ctx context.Context, t *testing.T, s *store) {
		k8s.RunTestDeleteExpectedTransformOrDecodeError(ctx, t, s, s.transformer.failing.Store)
	})
	run(t, "DeleteWithSuggestionAndMissingExpectedTransformOrDecodeError", func(ctx context.Context, t *testing.T, s *store) {
		k8s.RunTestDeleteWithSuggestionAndMissingExpectedTransformOrDecodeError(ctx, t, s)
	})
	run(t, "WatchWithUnsafeDelete", func(ctx context.Context, t *testing.T, s *store) {
		k8s.RunTestWatchWithUnsafeDelete(ctx, t, s, corruptionError())
	})
	run(t, "GetListWithErrorAggregation", func(ctx context.Context, t *testing.T, s *store) {
		s.Interface = etcd3.NewStoreWithUnsafeCorruptObjectDeletion(s.Interface, pods)
		k8s.RunTestGetListWithErrorAggregation(ctx, t, s, corruptionError())
	})
}
