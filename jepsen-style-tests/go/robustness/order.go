package main

import (
	"cmp"
	"fmt"
	"maps"
	"math"
	"slices"
	"strings"

	"github.com/anishathalye/porcupine"
	"go.etcd.io/etcd/tests/v3/robustness/model"
	"go.etcd.io/etcd/tests/v3/robustness/report"
)

// A call is one recorded request with its outcome.
type call struct {
	*porcupine.Operation
	request  model.EtcdRequest
	response model.MaybeEtcdResponse
}

// callsIn returns all calls in the order in which they were sent.
func callsIn(reports []report.ClientReport) (calls []call) {
	for _, client := range reports {
		for i := range client.KeyValue {
			operation := &client.KeyValue[i]
			calls = append(calls, call{operation, operation.Input.(model.EtcdRequest), operation.Output.(model.MaybeEtcdResponse)})
		}
	}
	slices.SortFunc(calls, func(a, b call) int { return cmp.Compare(a.Call, b.Call) })
	return calls
}

func (c call) isUnanswered() bool { return c.response.Error != "" }

// changedKeys reports whether the call is a transaction whose response shows a change. Puts and deletions count as such.
func (c call) changedKeys() bool {
	if c.request.Type != model.Txn || c.isUnanswered() {
		return false
	}
	steps, results := c.request.Txn.OperationsOnSuccess, c.response.Txn.Results
	if c.response.Txn.Failure {
		steps = c.request.Txn.OperationsOnFailure
	}
	for i, step := range steps {
		if step.Type == model.PutOperation || (i < len(results) && results[i].Deleted > 0) {
			return true
		}
	}
	return false
}

// A sighting is what the watches have shown of one revision.
type sighting struct {
	events     map[string]model.Event
	firstNanos int64
}

func sightingsIn(reports []report.ClientReport) map[int64]sighting {
	sightings := map[int64]sighting{}
	for _, client := range reports {
		for _, watch := range client.Watch {
			for _, response := range watch.Responses {
				for _, event := range response.Events {
					seen, known := sightings[event.Revision]
					if !known {
						seen = sighting{map[string]model.Event{}, math.MaxInt64}
					}
					seen.events[event.Key], seen.firstNanos = event.Event, min(seen.firstNanos, int64(response.Time))
					sightings[event.Revision] = seen
				}
			}
		}
	}
	return sightings
}

// An order lists the writes as the cluster has executed them. etcd's checker needs that list, and reads it from etcd's log.
//
// Here it is derived from what the clients saw. An acknowledged write names its revision. Any other revision belongs to
// an unanswered write whose effect equals the events of that revision. The checker verifies the result: a wrong order can
// make a correct history fail, but no incorrect one pass, since it only narrows what the unanswered writes may have done.
type order struct {
	requests []model.EtcdRequest
	// executed holds the unanswered calls that took effect, with their revisions. A compaction has revision 0.
	executed map[*porcupine.Operation]int64
	// gap says why the order ends before the history does, or is nil.
	gap error

	state model.EtcdState
}

func deriveOrder(reports []report.ClientReport) *order {
	calls, sightings := callsIn(reports), sightingsIn(reports)
	var operations []porcupine.Operation
	var unanswered []call
	answered := map[int64][]call{}
	var last int64
	for _, c := range calls {
		operations, last = append(operations, *c.Operation), max(last, c.response.Revision)
		mayChangeKeys := c.request.Type == model.Txn || c.request.Type == model.LeaseRevoke
		if c.isUnanswered() && mayChangeKeys {
			unanswered = append(unanswered, c)
		} else if c.changedKeys() || (c.request.Type == model.LeaseRevoke && !c.isUnanswered()) {
			answered[c.response.Revision] = append(answered[c.response.Revision], c)
		}
	}
	// A deletion of one key explains its event better than the revoke of a lease, after which later puts would fail.
	slices.SortStableFunc(unanswered, func(a, b call) int { return cmp.Compare(b.request.Type, a.request.Type) })

	o := &order{executed: map[*porcupine.Operation]int64{}}
	o.state = model.DeterministicModel(model.ModelKeys(operations)).Init().(model.EtcdState)
	for _, c := range calls {
		if c.request.Type == model.LeaseGrant && !c.isUnanswered() {
			o.add(c) // A grant has no revision, and no put uses a lease before it is granted.
		}
	}
	for revision := int64(2); revision <= last && o.gap == nil; revision++ {
		o.addWriteOf(revision, answered[revision], unanswered, sightings[revision])
	}
	o.addCompactions(calls)
	return o
}

func (o *order) add(c call) {
	o.state, _ = o.state.Step(c.request)
	o.requests = append(o.requests, c.request)
}

func (o *order) addWriteOf(revision int64, answered, unanswered []call, seen sighting) {
	explains := func(c call) bool {
		if _, used := o.executed[c.Operation]; used || (seen.events != nil && c.Call > seen.firstNanos) {
			return false
		}
		after, _ := o.state.Step(c.request)
		return after.Revision == revision && (seen.events == nil || maps.Equal(eventsBetween(o.state, after), seen.events))
	}
	// The revoke of a lease without keys is answered with the revision of an earlier write.
	if i := slices.IndexFunc(answered, call.changedKeys); i >= 0 {
		o.add(answered[i])
	} else if i := slices.IndexFunc(answered, explains); i >= 0 {
		o.add(answered[i])
	} else if i := slices.IndexFunc(unanswered, explains); i >= 0 {
		o.executed[unanswered[i].Operation] = revision
		o.add(unanswered[i])
	} else {
		o.gap = fmt.Errorf("no request explains revision %d, whose events are %v", revision, seen.events)
	}
}

func eventsBetween(before, after model.EtcdState) map[string]model.Event {
	events := map[string]model.Event{}
	for i, key := range after.Keys {
		switch now := after.KeyValues[i]; now {
		case before.KeyValues[i]:
		case nil:
			events[key] = model.Event{Type: model.DeleteOperation, Key: key}
		default:
			events[key] = model.Event{Type: model.PutOperation, Key: key, Value: now.Value}
		}
	}
	return events
}

// addCompactions adds the unanswered compactions that alone explain why another one was refused. At the end of the list,
// they may have happened at any time.
func (o *order) addCompactions(calls []call) {
	compactions := slices.DeleteFunc(slices.Clone(calls), func(c call) bool { return c.request.Type != model.Compact })
	for _, refused := range compactions {
		if !strings.Contains(refused.response.ClientError, "compacted") {
			continue
		}
		causes := slices.DeleteFunc(slices.Clone(compactions), func(c call) bool {
			return c.response.ClientError != "" || c.Call > refused.Return || c.request.Compact.Revision < refused.request.Compact.Revision
		})
		if slices.ContainsFunc(causes, func(c call) bool { return !c.isUnanswered() }) {
			continue
		}
		for _, cause := range causes {
			if _, used := o.executed[cause.Operation]; !used {
				o.executed[cause.Operation], o.requests = 0, append(o.requests, cause.request)
			}
		}
	}
}

// settle decides all unanswered calls as the order says. The checker itself decides only those with unique values, and
// its search over the others takes too long after a fault of several seconds.
func (o *order) settle(reports []report.ClientReport) []report.ClientReport {
	settled := slices.Clone(reports)
	for i, client := range reports {
		settled[i].KeyValue = nil
		for j, operation := range client.KeyValue {
			revision, executed := o.executed[&client.KeyValue[j]]
			if revision > 0 {
				operation.Output = model.MaybeEtcdResponse{Persisted: true, PersistedRevision: revision}
				operation.Return = math.MaxInt64
			}
			if executed || operation.Output.(model.MaybeEtcdResponse).Error == "" {
				settled[i].KeyValue = append(settled[i].KeyValue, operation)
			}
		}
	}
	return settled
}
