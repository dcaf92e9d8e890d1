// The test application for the Go client. SessionWorker.java describes what it prints.
package main

import (
	"context"
	"fmt"
	"log"
	"os"
	"os/signal"
	"syscall"
	"time"

	"incumbent"
)

func report(event string, term incumbent.Term, at time.Time) {
	fmt.Println(event, term.Number, at.UnixMicro())
}

func main() {
	stopTime, err := time.ParseDuration(os.Getenv("STOP_MILLIS") + "ms")
	if err != nil {
		log.Fatal(err)
	}
	ctx, stop := signal.NotifyContext(context.Background(), syscall.SIGTERM)
	defer stop()
	fmt.Println("running")
	err = incumbent.Run(ctx, "", func(ctx context.Context, term incumbent.Term) {
		for now := time.Now(); ctx.Err() == nil; now = time.Now() {
			report("step", term, now)
			time.Sleep(10 * time.Millisecond)
		}
		report("stopping", term, time.Now())
		time.Sleep(stopTime)
		report("stopped", term, time.Now())
	})
	if err != nil {
		log.Fatal(err)
	}
}
