package main

import (
	"regexp"
	"slices"
	"strings"
)

// The harness puts the time in front of each line.
var resultLine = regexp.MustCompile(`(?m)^\s*(?:[\d.]+ s\s+)?--- (FAIL|SKIP|PASS): (\S+) \(`)

// An outcome is the result of one top-level test, compared with the list of expected failures.
type outcome struct {
	// expected holds the entries that have explained a failure.
	expected list
	// surprises is empty unless the test fails the run.
	surprises []string
}

// judge reads the verbose output of a test program that has run one top-level test.
func judge(test, output string, exitedWell bool, expectedFailures list) (result outcome) {
	byResult := map[string][]string{}
	for _, line := range resultLine.FindAllStringSubmatch(output, -1) {
		byResult[line[1]] = append(byResult[line[1]], line[2])
	}
	if slices.Contains(byResult["SKIP"], test) {
		return outcome{surprises: []string{test + " has skipped itself: provide what it needs, or move it to " + neverRunFile}}
	}
	failed := innermost(byResult["FAIL"])
	if len(failed) == 0 && !(exitedWell && slices.Contains(byResult["PASS"], test)) {
		failed = []string{test} // It has crashed, timed out, or leaked a goroutine.
	}
	for _, name := range failed {
		if _, isExpected := expectedFailures.covering(name); !isExpected {
			result.surprises = append(result.surprises, name+" has failed")
		}
	}
	for _, e := range expectedFailures {
		if slices.ContainsFunc(failed, e.covers) {
			result.expected = append(result.expected, e)
		} else {
			result.surprises = append(result.surprises, e.test+" has not failed: remove it from "+expectedFailuresFile)
		}
	}
	return result
}

// innermost drops the tests that have failed only because a subtest has.
func innermost(failed []string) []string {
	return slices.DeleteFunc(slices.Clone(failed), func(name string) bool {
		return slices.ContainsFunc(failed, func(other string) bool { return strings.HasPrefix(other, name+"/") })
	})
}
