package main

import (
	"fmt"
	"io"
	"log"
	"net"
	"net/http"
	"net/netip"
	"os"
	"os/signal"
	"strconv"
	"syscall"
	"time"
)

const (
	tickInterval = 50 * time.Millisecond
	tickPort     = "3001"
	// Like Node-RED, the timer responds with 404 for a moment after it has opened its port.
	loadingTime = 500 * time.Millisecond
)

// runTimer behaves like node-red/flows.json. It ticks for as long as it runs, and SIGTERM kills it immediately.
func runTimer() {
	term, _ := strconv.Atoi(os.Getenv("INCUMBENT_TERM"))
	identity := fmt.Sprintf(`{"pod":%q,"term":%d}`, os.Getenv("HOSTNAME"), term)
	go sendTicks(identity)
	time.AfterFunc(loadingTime, func() {
		http.HandleFunc("/freeze", func(http.ResponseWriter, *http.Request) {
			time.AfterFunc(time.Second, func() { syscall.Kill(os.Getpid(), syscall.SIGSTOP) })
		})
		http.HandleFunc("/", respondWith(identity))
	})
	log.Fatal(http.ListenAndServe(":3000", nil))
}

// lingerAfterSigterm keeps the process working for longer than a new pod needs to start and to be elected.
func lingerAfterSigterm() {
	signals := make(chan os.Signal, 1)
	signal.Notify(signals, syscall.SIGTERM)
	go func() {
		<-signals
		time.Sleep(20 * time.Second)
		os.Exit(0)
	}()
}

// respondWith rejects an order that appears to come from localhost, because only remote clients send orders.
func respondWith(identity string) http.HandlerFunc {
	return func(response http.ResponseWriter, request *http.Request) {
		io.Copy(io.Discard, request.Body)
		time.Sleep(processingTime)
		if request.URL.Path == "/orders" && netip.MustParseAddrPort(request.RemoteAddr).Addr().IsLoopback() {
			http.Error(response, "a remote client looks like localhost", http.StatusForbidden)
			return
		}
		io.WriteString(response, identity)
	}
}

func sendTicks(identity string) {
	connection, err := net.Dial("udp", net.JoinHostPort(os.Getenv("TICKS_SERVICE_HOST"), tickPort))
	if err != nil {
		log.Fatal(err)
	}
	for ; ; time.Sleep(tickInterval) {
		io.WriteString(connection, identity)
	}
}

// recordTicks prints each tick on a line, after the time of its arrival.
func recordTicks() {
	socket, err := net.ListenPacket("udp", ":"+tickPort)
	if err != nil {
		log.Fatal(err)
	}
	buffer := make([]byte, 1024)
	for {
		length, _, err := socket.ReadFrom(buffer)
		if err != nil {
			log.Fatal(err)
		}
		fmt.Printf("%d %s\n", time.Now().UnixMilli(), buffer[:length])
	}
}
