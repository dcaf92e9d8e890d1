// The application of the cluster tests, and the tools that observe it. Without arguments, it is a server that attaches
// a session or, in the version "timer", knows nothing about leadership. With the argument "recorder", it prints the
// ticks of all timers. With a URL, it sends requests to that URL until it is killed.
package main

import "os"

func main() {
	version := os.Getenv("APPLICATION_VERSION")
	switch {
	case len(os.Args) == 1 && version == "timer":
		runTimer()
	case len(os.Args) == 1:
		serve(version)
	case os.Args[1] == "recorder":
		recordTicks()
	default:
		sendRequests(os.Args[1])
	}
}
