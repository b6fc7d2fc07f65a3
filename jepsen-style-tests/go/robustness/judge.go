package main

import (
	"errors"
	"fmt"
	"path/filepath"
	"time"

	"go.etcd.io/etcd/tests/v3/robustness/report"
	"go.etcd.io/etcd/tests/v3/robustness/validate"
	"go.uber.org/zap"
)

const searchTimeout = 2 * time.Minute

// A verdict is also the program's exit code.
type verdict int

const (
	valid verdict = iota
	invalid
	unknown
)

func (v verdict) String() string { return []string{"VALID", "INVALID", "UNKNOWN"}[v] }

func judge(h history, p profile, folder string) (verdict, string) {
	logging := zap.NewDevelopmentConfig()
	logging.OutputPaths, logging.DisableStacktrace = []string{filepath.Join(folder, "checker.log")}, true
	log, err := logging.Build()
	if err != nil {
		return unknown, err.Error()
	}
	config := validate.Config{ExpectRevisionUnique: p.traffic.ExpectUniqueRevision()}
	order := deriveOrder(h.reports)
	result := validate.ValidateAndReturnVisualize(log, config, order.settle(h.reports), order.requests, searchTimeout)

	outcome, problem := valid, errors.Join(result.Error(), order.gap, h.incomplete)
	switch {
	case result.Linearization.Status == validate.Failure || result.Watch.Status == validate.Failure || result.Serializable.Status == validate.Failure:
		outcome = invalid
	case problem != nil:
		outcome = unknown
	case result.Watch.Status != validate.Success || result.Serializable.Status != validate.Success:
		outcome, problem = unknown, errors.New("the checker has skipped the watches or the reads of old revisions")
	default:
		return valid, summary(h, order)
	}
	problem = errors.Join(problem, save(h, config, filepath.Join(folder, "history")))
	return outcome, fmt.Sprintf("%s; %v", summary(h, order), problem)
}

func summary(h history, o *order) string {
	var operations, unanswered, events int
	for _, c := range callsIn(h.reports) {
		operations++
		if c.isUnanswered() {
			unanswered++
		}
	}
	for _, client := range h.reports {
		events += client.WatchEventCount()
	}
	return fmt.Sprintf("%d operations, %d of them failed, %d of those executed; %d events; %.0f answers a second under faults",
		operations, unanswered, len(o.executed), events, float64(h.answers)/h.duration.Seconds())
}

// save writes the history in the format of etcd's own reports.
func save(h history, config validate.Config, folder string) error {
	saved, err := report.NewTestReport(zap.NewNop(), folder, nil, &report.TrafficDetail{ExpectUniqueRevision: config.ExpectRevisionUnique})
	if err != nil {
		return err
	}
	saved.SetClientReports(h.reports)
	return saved.SaveEtcdData()
}
