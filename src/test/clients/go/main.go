// The test application for the Go client. SessionWorker.java describes what it prints.
package main

import (
	"context"
	"errors"
	"fmt"
	"log"
	"os"
	"os/signal"
	"strconv"
	"syscall"
	"time"

	"incumbent"
)

func report(event string, term incumbent.Term, at time.Time) {
	fmt.Println(event, term.Number, at.UnixMicro())
}

func exists(path string) bool {
	_, err := os.Stat(path)
	return err == nil
}

func main() {
	stopTime, err := time.ParseDuration(os.Getenv("STOP_MILLIS") + "ms")
	if err != nil {
		log.Fatal(err)
	}
	failAfterSteps, _ := strconv.Atoi(os.Getenv("FAIL_AFTER_STEPS"))
	ctx, stop := signal.NotifyContext(context.Background(), syscall.SIGTERM)
	defer stop()
	fmt.Println("running")
	work := func(ctx context.Context, term incumbent.Term) {
		fmt.Printf("remaining=%dms\n", incumbent.Remaining(ctx).Milliseconds())
		steps := 0
		for now := time.Now(); ctx.Err() == nil; now = time.Now() {
			report("step", term, now)
			time.Sleep(10 * time.Millisecond)
			if steps++; steps == failAfterSteps {
				break
			}
		}
		report("stopping", term, time.Now())
		time.Sleep(stopTime)
		for exists(os.Getenv("HOLD_FILE")) {
			time.Sleep(10 * time.Millisecond)
		}
		report("stopped", term, time.Now())
	}
	if os.Getenv("SECOND_SESSION") != "" {
		go incumbent.Run(ctx, "", work)
	}
	if failAfterSteps == 0 {
		err = incumbent.Run(ctx, "", work)
	} else {
		err = incumbent.RunE(ctx, "", func(ctx context.Context, term incumbent.Term) error {
			work(ctx, term)
			return errors.New("out of order")
		})
	}
	if err != nil {
		log.Fatal(err)
	}
}
