package main

import (
	"bufio"
	"context"
	"fmt"
	"io"
	"log"
	"net"
	"net/http"
	"os"
	"os/signal"
	"strconv"
	"sync"
	"syscall"
	"time"
)

const linePort = ":3002"

// runService is an ordinary server for HTTP and for a line protocol, which finishes its requests after SIGTERM. After
// a crash, its lock directory keeps it from starting on the same file system. The version "broken" never starts.
func runService(version string) {
	if version == "broken" {
		log.Fatal("this release is broken")
	}
	if err := os.Mkdir("/state/started", 0o700); err != nil {
		log.Fatal(err)
	}
	defer os.Remove("/state/started")
	term, _ := strconv.Atoi(os.Getenv("INCUMBENT_TERM"))
	identity := fmt.Sprintf(`{"pod":%q,"version":"%d","term":%d}`, os.Getenv("HOSTNAME"), time.Now().UnixNano(), term)
	go sendTicks(identity)
	stopping, stop := signal.NotifyContext(context.Background(), syscall.SIGTERM)
	defer stop()

	server := &http.Server{Addr: ":3000", Handler: respondWith(identity)}
	go server.ListenAndServe()
	listener, err := net.Listen("tcp", linePort)
	if err != nil {
		log.Fatal(err)
	}
	context.AfterFunc(stopping, func() { listener.Close() })
	var open sync.WaitGroup
	for connection, err := listener.Accept(); err == nil; connection, err = listener.Accept() {
		open.Add(1)
		go func(connection net.Conn) {
			defer open.Done()
			defer connection.Close()
			if _, err := bufio.NewReader(connection).ReadString('\n'); err == nil {
				time.Sleep(processingTime)
				fmt.Fprintln(connection, identity)
			}
		}(connection)
	}
	server.Shutdown(context.Background())
	open.Wait()
}

// exchangeLine sends one request of the line protocol on a new connection, and returns the response.
func exchangeLine(address string) (string, error) {
	deadline := time.Now().Add(timeout)
	connection, err := net.DialTimeout("tcp", address, timeout)
	if err != nil {
		return "", err
	}
	defer connection.Close()
	connection.SetDeadline(deadline)
	io.WriteString(connection, "A-4711\n")
	return bufio.NewReader(connection).ReadString('\n')
}
