package main

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"
	"time"
)

type counts struct{ passed, failedAsExpected, leftOut, surprising, repeated int }

// A tally prints the result of each test, and sums them up by suite. The workers share it.
type tally struct {
	lock      sync.Mutex
	bySuite   map[string]*counts
	byReason  map[string]int
	surprises []string
}

func newTally() *tally { return &tally{bySuite: map[string]*counts{}, byReason: map[string]int{}} }

func (t *tally) countsOf(p program) *counts {
	suite, _, _ := strings.Cut(p.name, "/")
	if t.bySuite[suite] == nil {
		t.bySuite[suite] = &counts{}
	}
	return t.bySuite[suite]
}

func (t *tally) leaveOut(p program, why entry) {
	t.lock.Lock()
	defer t.lock.Unlock()
	if why.test == why.topLevel() {
		t.countsOf(p).leftOut++
	}
	if why.topLevel() == "*" {
		t.byReason["subtests left out everywhere: "+why.reason] = 1
	} else {
		t.byReason["left out: "+why.reason]++
	}
}

func (t *tally) postpone(p program, first outcome) {
	t.lock.Lock()
	defer t.lock.Unlock()
	t.countsOf(p).repeated++
	fmt.Printf("%s %s; it will be repeated alone\n", p.name, first.surprises[0])
}

func (t *tally) add(p program, test string, result outcome, took time.Duration, log string) {
	t.lock.Lock()
	defer t.lock.Unlock()
	word := "passed"
	switch count := t.countsOf(p); {
	case len(result.surprises) > 0:
		word = "SURPRISE"
		count.surprising++
	case len(result.expected) > 0:
		word = "failed as expected"
		count.failedAsExpected++
	default:
		count.passed++
	}
	fmt.Printf("%s %s: %s (%.0f s)\n", p.name, test, word, took.Seconds())
	for _, why := range result.expected {
		t.byReason["expected to fail: "+why.reason]++
	}
	for _, surprise := range result.surprises {
		t.surprises = append(t.surprises, fmt.Sprintf("%s %s; see %s", p.name, surprise, log))
	}
}

// conclude prints the sums, and returns an error if there was a surprise.
func (t *tally) conclude() error {
	for _, reason := range slices.Sorted(maps.Keys(t.byReason)) {
		fmt.Printf("%4d %s\n", t.byReason[reason], reason)
	}
	for _, suite := range slices.Sorted(maps.Keys(t.bySuite)) {
		count := t.bySuite[suite]
		fmt.Printf("%s: %d passed, %d failed as expected, %d left out, %d surprising; %d were repeated alone\n",
			suite, count.passed, count.failedAsExpected, count.leftOut, count.surprising, count.repeated)
	}
	if len(t.surprises) > 0 {
		return fmt.Errorf("these results differ from the lists:\n  %s", strings.Join(t.surprises, "\n  "))
	}
	return nil
}
