package main

import (
	"slices"
	"strings"
	"testing"
)

func TestJudge(t *testing.T) {
	const oneSubtestFails = "--- FAIL: TestA (1s)\n    --- PASS: TestA/plain (0s)\n    --- FAIL: TestA/tls (1s)\n"
	for name, c := range map[string]struct {
		output     string
		exitedWell bool
		listed     string
		surprises  []string
	}{
		"a pass":                    {"--- PASS: TestA (0s)\n", true, "", nil},
		"an unlisted failure":       {oneSubtestFails, false, "", []string{"TestA/tls has failed"}},
		"a listed test":             {oneSubtestFails, false, "TestA", nil},
		"a listed subtest":          {oneSubtestFails, false, "TestA/t*", nil},
		"another subtest is listed": {oneSubtestFails, false, "TestA/plain", []string{"TestA/tls has failed", "TestA/plain has not failed"}},
		"a listed test that passes": {"--- PASS: TestA (0s)\n", true, "TestA", []string{"TestA has not failed"}},
		"a crash":                   {"panic: boom\n", false, "", []string{"TestA has failed"}},
		"a leak after a pass":       {"--- PASS: TestA (0s)\n", false, "", []string{"TestA has failed"}},
		"no test has run":           {"PASS\n", true, "", []string{"TestA has failed"}},
		"a skip":                    {"--- SKIP: TestA (0s)\n", true, "", []string{"TestA has skipped itself"}},
	} {
		t.Run(name, func(t *testing.T) {
			listed, err := parseList("# A reason.\nclient/main " + c.listed)
			if err != nil {
				t.Fatal(err)
			}
			if got := judge("TestA", c.output, c.exitedWell, listed).surprises; !slices.EqualFunc(got, c.surprises, strings.HasPrefix) {
				t.Errorf("the surprises are %q, and should begin with %q", got, c.surprises)
			}
		})
	}
}

func TestParseListRefusesMistakes(t *testing.T) {
	for _, text := range []string{"client/main TestA", "# A reason.\n\nclient/main TestA", "# A reason.\nclient/none TestA"} {
		if _, err := parseList(text); err == nil {
			t.Errorf("%q is accepted", text)
		}
	}
}
