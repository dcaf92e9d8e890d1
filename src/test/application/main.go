// The application of the cluster tests, and the tools that observe it. Without arguments, it is a server that attaches
// a session or, in the versions "timer", "lingering", "unready", "service" and "broken", knows nothing about
// leadership. With the argument "recorder", it prints the ticks of all timers, and with "probe", it checks the service's
// line protocol. With an http or tcp URL, it sends requests to that URL until it is killed.
package main

import (
	"log"
	"os"
	"time"
)

func main() {
	version := os.Getenv("APPLICATION_VERSION")
	switch {
	case len(os.Args) == 1 && version == "timer":
		runTimer()
	case len(os.Args) == 1 && version == "lingering":
		lingerAfterSigterm()
		runTimer()
	case len(os.Args) == 1 && version == "unready":
		time.Sleep(24 * time.Hour)
	case len(os.Args) == 1 && (version == "service" || version == "broken"):
		runService(version)
	case len(os.Args) == 1:
		serve(version)
	case os.Args[1] == "recorder":
		recordTicks()
	case os.Args[1] == "probe":
		if _, err := exchangeLine("127.0.0.1" + linePort); err != nil {
			log.Fatal(err)
		}
	default:
		sendRequests(os.Args[1])
	}
}
