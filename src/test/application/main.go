// The application of the cluster tests, and its client. Without arguments, it is the server. With a URL, it sends
// requests to that URL until it is killed.
package main

import "os"

func main() {
	if len(os.Args) > 1 {
		sendRequests(os.Args[1])
	} else {
		serve(os.Getenv("APPLICATION_VERSION"))
	}
}
