# The steps of .ci/run, which chooses their order, and takes its help from the comments "##". Each recipe is one script for .ci/step.
SHELL := .ci/step
.SHELLFLAGS = $@
.ONESHELL:
.SILENT:
MAKEFLAGS += --always-make --no-builtin-rules

## What each change must pass. These six steps are fixed, so a new check belongs to the second list.
tools: ## installs the toolchain and the Debian packages of these steps, and builds etcd
	.ci/install toolchain
	.ci/install core
	.ci/etcd
readme: tools ## the README's commands and the default tests, in a fresh clone
	.ci/quickstart
lint: tools ## the format, the linters, the type and null checks, and whether the patches apply
	.ci/patches
	.ci/shellcheck
	.ci/scripts
	.ci/go-checks
	.ci/build
# Here and in the step dist, the file "built" would hide from ./kv the edits that were made since the step lint began.
core: lint ## the tests with the tag "core", and the sample for Spring Boot
	trap 'rm -f dist/target/built' EXIT
	modules=$$(git grep -l --untracked '@Tag("core")' -- '*.java' | sed 's,/src/.*,,' | sort -u | paste -sd ,)
	ETCD_BIN=$$(.ci/etcd)/etcd .ci/maven verify -Pcore,built -Dsurefire.reportNameSuffix=core -DfailIfNoTests --fail-at-end -pl "$$modules,:shop,:shop-boot-3"
faults: lint ## real clusters under partitions, kills, power cuts, and bad disks and clocks
	.ci/maven test -Pfull,built -Dsurefire.reportNameSuffix=faults -DfailIfNoTests -pl jepsen-style-tests '-Dtest=RealFaultsTest#lockstep_*'
count: ## counts the tests; none may have failed or been skipped, and core and faults must not have grown
	.ci/count-tests

## What ".ci/run full" runs instead of core and faults.
programs: tools ## installs the other Debian packages, older releases of etcd, and an S3 server
	.ci/install full
	.ci/with-servers true
releases: tools ## builds the latest and the oldest release, from which tests upgrade
	for commit in b1db35f 03def75; do .ci/released $$commit > /dev/null; done
# If Maven stopped at a module with a failed test, the modules that depend on it would not be tested.
tests: lint programs releases ## mvn verify -Pfull, which repeats the default tests with all their seeds, and includes core and faults
	rm -rf target/default-tests
	.ci/with-servers .ci/maven verify -Pfull,built -Dmaven.test.failure.ignore -pl '!dist'
	.ci/count-tests
dist: lint programs ## makes the tarballs, the Debian package and the image, and tests the programs that make them
	trap 'rm -f dist/target/built' EXIT
	.ci/maven verify -Pfull,built,packages -pl dist
packages: package chart kubeadm installed other-systems image ## the following six steps
package: dist ## the Debian package
chart: dist ## the chart, in a real control plane
kubeadm: dist ## Lockstep as kubeadm's etcd, and the way back
installed: dist ## the tarball that people install
other-systems: dist ## a cluster without the tools of Linux
image: dist ## the image, as Kubernetes runs it
use-as-library: lint ## applications that depend on Lockstep
alerts: tools ## promtool tests the alert rules
release-checks-test: ## tests the script that records the checks of a release
package chart kubeadm installed other-systems image use-as-library alerts release-checks-test:
	.ci/$@
workflow: ## actionlint on the workflow for GitHub
	"$$(.ci/conda actionlint)/actionlint" .github/workflows/*.yml
fuzz: lint ## a minute of guided fuzzing for each parser
	FUZZ_BUILT=1 .ci/fuzz all 60
suites-build: tools ## go vet and our Go tests; compiles etcd's and Kubernetes' tests
	.ci/suites build
suites: dist suites-build ## a selection of etcd's and Kubernetes' tests
	SUITES_BUILT=1 .ci/suites short
