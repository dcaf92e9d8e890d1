package main

import (
	"context"
	"fmt"
	"io"
	"log"
	"net/http"
	"os"
	"os/signal"
	"sync/atomic"
	"syscall"
	"time"

	"incumbent"
)

// At the client's rate, about four requests are always in progress.
const processingTime = 100 * time.Millisecond

// activeTerm is 0 on a standby.
var activeTerm atomic.Int64

// serve does nothing to smooth a handover: it finishes no requests when its work stops or when it receives SIGTERM.
// The version "crashing" exits one second after it becomes active.
func serve(version string) {
	log.SetFlags(log.Lmicroseconds)
	http.HandleFunc("/", func(response http.ResponseWriter, request *http.Request) {
		term := activeTerm.Load()
		io.Copy(io.Discard, request.Body)
		time.Sleep(processingTime)
		if term == 0 || term != activeTerm.Load() {
			http.Error(response, os.Getenv("HOSTNAME")+" is not active", http.StatusServiceUnavailable)
			return
		}
		fmt.Fprintf(response, `{"pod":%q,"version":%q,"term":%d,"termHeader":%q}`,
			os.Getenv("HOSTNAME"), version, term, request.Header.Get("Incumbent-Term"))
	})
	go func() { log.Fatal(http.ListenAndServe(":3000", nil)) }()

	ctx, stop := signal.NotifyContext(context.Background(), syscall.SIGTERM)
	defer stop()
	err := incumbent.Run(ctx, "", func(ctx context.Context, term incumbent.Term) {
		activeTerm.Store(term.Number)
		log.Printf("work started term=%d", term.Number)
		if version == "crashing" {
			time.AfterFunc(time.Second, func() { log.Fatal("crashing") })
		}
		<-ctx.Done()
		activeTerm.Store(0)
		log.Printf("work stopped term=%d", term.Number)
	})
	if err != nil {
		log.Fatal(err)
	}
}
