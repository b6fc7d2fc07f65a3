// Run compiles the tests of other projects, runs them against a server, and compares their results with our lists.
// It must run in the module's folder; .ci/suites starts it. Its arguments are a package or a suite, and then tests.
package main

import (
	"errors"
	"flag"
	"fmt"
	"os"
	"runtime"
	"slices"
	"strings"
	"sync"
	"time"
)

const (
	expectedFailuresFile = "expected-failures.txt"
	neverRunFile         = "never-run.txt"
	shortFile            = "short.txt"
)

type options struct {
	executor
	onlyList, onlyCompile, short bool
	workers                      int
}

type lists struct{ expectedFailures, neverRun, short list }

type job struct {
	program program
	test    string
}

func main() {
	var o options
	flag.StringVar(&o.folder, "build", "", "the folder for programs and logs")
	flag.StringVar(&o.isolated, "isolated", "", "the script that runs a command in namespaces of its own")
	flag.StringVar(&o.kv, "kv", "", "Lockstep's launcher")
	flag.StringVar(&o.server, "server", "", "the program etcd to test")
	flag.BoolVar(&o.onlyList, "list", false, "only print the names of the packages")
	flag.BoolVar(&o.onlyCompile, "compile", false, "only compile the packages")
	flag.BoolVar(&o.short, "short", false, "run only the tests in "+shortFile)
	flag.IntVar(&o.workers, "workers", max(1, runtime.NumCPU()/2), "how many tests run at once; each may start three JVMs within 10 s")
	flag.Parse()
	if err := run(o, flag.Arg(0), flag.Args()[min(1, flag.NArg()):]); err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
}

func run(o options, packageName string, tests []string) error {
	packages := slices.DeleteFunc(slices.Clone(testPackages), func(p testPackage) bool {
		return packageName != "" && !strings.HasPrefix(p.name+"/", packageName+"/")
	})
	if len(packages) == 0 {
		return fmt.Errorf("there is no package or suite %q: \".ci/suites list\" names them", packageName)
	}
	if o.onlyList {
		for _, p := range packages {
			fmt.Printf("%-22s%s\n", p.name, p.importPath)
		}
		return nil
	}
	l, err := readLists()
	if err != nil {
		return err
	}
	programs, err := compile(o.folder, packages)
	if err != nil || o.onlyCompile {
		return err
	}
	if err := o.linkPrograms(); err != nil {
		return err
	}
	sums := newTally()
	jobs, err := plan(o, programs, l, tests, sums)
	if err != nil {
		return err
	}
	execute(o, jobs, l, sums)
	return sums.conclude()
}

func readLists() (l lists, err error) {
	var errs [3]error
	l.expectedFailures, errs[0] = readList(expectedFailuresFile)
	l.neverRun, errs[1] = readList(neverRunFile)
	l.short, errs[2] = readList(shortFile)
	return l, errors.Join(errs[:]...)
}

func compile(folder string, packages []testPackage) (programs []program, err error) {
	if err := os.MkdirAll(folder, 0o755); err != nil {
		return nil, err
	}
	b := builder{folder, map[flavour]string{}}
	for _, p := range packages {
		built, err := b.compile(p)
		if err != nil {
			return nil, err
		}
		programs = append(programs, built)
	}
	return programs, nil
}

// plan chooses the tests to run. A test in the list of those that never run is left out even if it is named.
func plan(o options, programs []program, l lists, named []string, sums *tally) (jobs []job, err error) {
	unknown := slices.Clone(named)
	for _, p := range programs {
		tests, err := o.testsOf(p)
		if err != nil {
			return nil, err
		}
		for _, e := range slices.Concat(l.expectedFailures, l.neverRun, l.short) {
			if e.testPackage == p.name && !slices.ContainsFunc(tests, e.isAbout) {
				return nil, fmt.Errorf("a list names %s, but %s has no such test: remove it", e.test, p.name)
			}
		}
		unknown = slices.DeleteFunc(unknown, func(name string) bool { return slices.Contains(tests, name) })
		for _, test := range tests {
			if (o.short && len(l.short.of(p.name, test)) == 0) || (len(named) > 0 && !slices.Contains(named, test)) {
				continue
			}
			leftOut := l.neverRun.of(p.name, test)
			for _, why := range leftOut {
				sums.leaveOut(p, why)
			}
			if _, whole := leftOut.covering(test); !whole {
				jobs = append(jobs, job{p, test})
			}
		}
	}
	if len(unknown) > 0 {
		return nil, fmt.Errorf("there is no top-level test %s in the chosen packages", strings.Join(unknown, " or "))
	}
	return jobs, nil
}

// execute repeats a test with a surprising result once, after all others, because many tests allow a server only 100 ms.
func execute(o options, jobs []job, l lists, sums *tally) {
	queue, again := make(chan job), make(chan job, len(jobs))
	var workers sync.WaitGroup
	for range o.workers {
		workers.Go(func() {
			for j := range queue {
				if result, took := attempt(o, j, l); len(result.surprises) == 0 {
					sums.add(j.program, j.test, result, took, o.logOf(j.program, j.test))
				} else {
					sums.postpone(j.program, result)
					again <- j
				}
			}
		})
	}
	for _, j := range jobs {
		queue <- j
	}
	close(queue)
	workers.Wait()
	close(again)
	for j := range again {
		log := o.logOf(j.program, j.test)
		_ = os.Rename(log, log+".first") // It is missing if the test could not run.
		result, took := attempt(o, j, l)
		sums.add(j.program, j.test, result, took, log)
	}
}

func attempt(o options, j job, l lists) (outcome, time.Duration) {
	began := time.Now()
	output, exitedWell, err := o.run(j.program, j.test, l.neverRun.of(j.program.name, j.test))
	if err != nil {
		return outcome{surprises: []string{fmt.Sprintf("%s could not run: %v", j.test, err)}}, 0
	}
	return judge(j.test, output, exitedWell, l.expectedFailures.of(j.program.name, j.test)), time.Since(began)
}
