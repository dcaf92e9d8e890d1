// Command river is the reference for the delivery benchmark: a minimal webhook relay on the River job queue.
//
// It stores each POST /signals as a job that is unique by its webhook-id header, responds after the commit, and
// posts the body to the target.
//
// Usage: river DATABASE_URL LISTEN_ADDRESS [TARGET_URL]
//
// Without TARGET_URL, it only stores the jobs.
package main

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"log"
	"net/http"
	"os"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"
	"github.com/riverqueue/river"
	"github.com/riverqueue/river/riverdriver/riverpgxv5"
	"github.com/riverqueue/river/rivermigrate"
)

const (
	// The default of incumbent.dispatch.max-in-flight.
	workers = 32
	// River's minimum. Its default of 100 ms would limit the relay to 320 jobs per second.
	fetchCooldown = time.Millisecond
)

type webhook struct {
	Key  string          `json:"key" river:"unique"`
	Body json.RawMessage `json:"body"`
}

func (webhook) Kind() string { return "webhook" }

type deliverer struct {
	river.WorkerDefaults[webhook]
	client *http.Client
	target string
}

func (d *deliverer) Work(ctx context.Context, job *river.Job[webhook]) error {
	request, err := http.NewRequestWithContext(ctx, http.MethodPost, d.target, bytes.NewReader(job.Args.Body))
	if err != nil {
		return err
	}
	request.Header.Set("Content-Type", "application/json")
	request.Header.Set("Idempotency-Key", job.Args.Key)
	response, err := d.client.Do(request)
	if err != nil {
		return err
	}
	defer response.Body.Close()
	if _, err := io.Copy(io.Discard, response.Body); err != nil {
		return err
	}
	if response.StatusCode/100 != 2 {
		return fmt.Errorf("the target responded with %s", response.Status)
	}
	return nil
}

func intake(queue *river.Client[pgx.Tx]) http.HandlerFunc {
	options := &river.InsertOpts{UniqueOpts: river.UniqueOpts{ByArgs: true}}
	return func(response http.ResponseWriter, request *http.Request) {
		body, err := io.ReadAll(request.Body)
		if err == nil {
			_, err = queue.Insert(request.Context(), webhook{request.Header.Get("webhook-id"), body}, options)
		}
		if err != nil {
			http.Error(response, err.Error(), http.StatusServiceUnavailable)
			return
		}
		fmt.Fprint(response, `{"status":"accepted"}`)
	}
}

func run(ctx context.Context, database, address, target string) error {
	pool, err := pgxpool.New(ctx, database)
	if err != nil {
		return err
	}
	driver := riverpgxv5.New(pool)
	migrator, err := rivermigrate.New(driver, nil)
	if err != nil {
		return err
	}
	if _, err := migrator.Migrate(ctx, rivermigrate.DirectionUp, nil); err != nil {
		return err
	}
	config := &river.Config{FetchCooldown: fetchCooldown}
	if target != "" {
		config.Queues = map[string]river.QueueConfig{river.QueueDefault: {MaxWorkers: workers}}
		config.Workers = river.NewWorkers()
		client := &http.Client{Transport: &http.Transport{MaxIdleConnsPerHost: workers}}
		river.AddWorker(config.Workers, &deliverer{client: client, target: target})
	}
	queue, err := river.NewClient(driver, config)
	if err != nil {
		return err
	}
	if target != "" {
		if err := queue.Start(ctx); err != nil {
			return err
		}
	}
	http.HandleFunc("POST /signals", intake(queue))
	return http.ListenAndServe(address, nil)
}

func main() {
	if len(os.Args) < 3 || len(os.Args) > 4 {
		log.Fatal("usage: river DATABASE_URL LISTEN_ADDRESS [TARGET_URL]")
	}
	target := ""
	if len(os.Args) == 4 {
		target = os.Args[3]
	}
	log.Fatal(run(context.Background(), os.Args[1], os.Args[2], target))
}
