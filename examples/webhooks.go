// Receives webhooks from Incumbent, ignores duplicates, and rejects stale terms. Usage: go run webhooks.go PORT
package main

import (
	"fmt"
	"io"
	"log"
	"net/http"
	"os"
	"strconv"
	"sync"
)

// A real service should store this state in a database, in the same transaction as the work itself.
var (
	lock        sync.Mutex
	processed   = map[string]bool{}
	highestTerm int64
)

func receive(delivery string, term int64, body string) int {
	lock.Lock()
	defer lock.Unlock()
	if term < highestTerm {
		return http.StatusPreconditionFailed // The request came from a former leader.
	}
	highestTerm = term
	if !processed[delivery] {
		fmt.Printf("received %s (term %d)\n", body, term)
		processed[delivery] = true
	}
	return http.StatusOK
}

func handle(response http.ResponseWriter, request *http.Request) {
	body, readErr := io.ReadAll(request.Body)
	term, parseErr := strconv.ParseInt(request.Header.Get("Incumbent-Term"), 10, 64)
	if readErr != nil || parseErr != nil {
		response.WriteHeader(http.StatusBadRequest)
		return
	}
	// A retry repeats both headers. A replay by an operator has a new number, so it is processed again.
	delivery := request.Header.Get("Idempotency-Key") + "/" + request.Header.Get("Incumbent-Replay")
	response.WriteHeader(receive(delivery, term, string(body)))
}

func main() {
	http.HandleFunc("/", handle)
	log.Fatal(http.ListenAndServe("localhost:"+os.Args[1], nil))
}
