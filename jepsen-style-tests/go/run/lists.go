package main

import (
	"fmt"
	"os"
	"regexp"
	"slices"
	"strings"
)

// An entry of a list names a test or a subtest of one package. In the name of a subtest, * matches any text up to a
// slash. In place of the top-level test, it stands for all of them.
type entry struct {
	testPackage, test, reason string
	pattern                   *regexp.Regexp
}

func (e entry) topLevel() string {
	name, _, _ := strings.Cut(e.test, "/")
	return name
}

// isAbout reports whether the entry names this top-level test, or subtests of it.
func (e entry) isAbout(test string) bool { return e.topLevel() == test || e.topLevel() == "*" }

// covers reports whether the entry names this test, or a test that contains it.
func (e entry) covers(test string) bool { return e.pattern.MatchString(test) }

// skipPattern returns the entry as an alternative for the flag -test.skip, which matches each level on its own.
func (e entry) skipPattern() string {
	return "^" + strings.ReplaceAll(globToRegexp(e.test, ".*"), "/", "$/^") + "$"
}

func globToRegexp(glob, wildcard string) string {
	return strings.ReplaceAll(regexp.QuoteMeta(glob), `\*`, wildcard)
}

type list []entry

func readList(file string) (list, error) {
	text, err := os.ReadFile(file)
	if err != nil {
		return nil, err
	}
	entries, err := parseList(string(text))
	if err != nil {
		return nil, fmt.Errorf("%s, %w", file, err)
	}
	return entries, nil
}

// parseList reads paragraphs. Each begins with its reason, in lines that start with #. The other lines name a package, and
// then tests of that package.
func parseList(text string) (entries list, err error) {
	reason := ""
	for number, line := range strings.Split(text, "\n") {
		words := strings.Fields(line)
		switch {
		case len(words) == 0:
			reason = ""
		case words[0] == "#":
			reason = strings.TrimSpace(reason + " " + strings.Join(words[1:], " "))
		case reason == "":
			return nil, fmt.Errorf("line %d: begin the paragraph with its reason, after a #", number+1)
		case !slices.ContainsFunc(testPackages, func(p testPackage) bool { return p.name == words[0] }):
			return nil, fmt.Errorf("line %d: there is no package %q", number+1, words[0])
		default:
			for _, test := range words[1:] {
				pattern := regexp.MustCompile("^" + globToRegexp(test, "[^/]*") + "(/|$)")
				entries = append(entries, entry{words[0], test, reason, pattern})
			}
		}
	}
	return entries, nil
}

// of returns the entries about one top-level test and its subtests.
func (l list) of(testPackage, test string) list {
	return slices.DeleteFunc(slices.Clone(l), func(e entry) bool { return e.testPackage != testPackage || !e.isAbout(test) })
}

func (l list) covering(test string) (entry, bool) {
	if i := slices.IndexFunc(l, func(e entry) bool { return e.covers(test) }); i >= 0 {
		return l[i], true
	}
	return entry{}, false
}
