package main

import (
	"encoding/json"
	"io"
	"net/http"
	"net/http/httptrace"
	"os"
	"strings"
	"time"
)

const (
	// Requests alternate between new and keep-alive connections, so each kind gets 20 per second.
	interval = 25 * time.Millisecond
	// Longer than a request may wait in the proxy.
	timeout = 20 * time.Second
)

// result is printed as one line of JSON. If there was no complete response, Status is 0 and Body is the error.
type result struct {
	ID          int    `json:"id"`
	Reused      bool   `json:"reused"`
	SentMillis  int64  `json:"sentMillis"`
	EndedMillis int64  `json:"endedMillis"`
	Status      int    `json:"status"`
	Body        string `json:"body"`
}

// sendRequests keeps its rate regardless of how long the responses take.
func sendRequests(url string) {
	clients := []*http.Client{
		{Timeout: timeout, Transport: &http.Transport{DisableKeepAlives: true}},
		{Timeout: timeout, Transport: &http.Transport{MaxIdleConnsPerHost: 100}},
	}
	start := time.Now()
	for id := 0; ; id++ {
		time.Sleep(time.Until(start.Add(time.Duration(id) * interval)))
		go func(id int) {
			r := result{ID: id, SentMillis: time.Now().UnixMilli()}
			if err := send(clients[id%len(clients)], url, &r); err != nil {
				r.Status, r.Body = 0, err.Error()
			}
			r.EndedMillis = time.Now().UnixMilli()
			json.NewEncoder(os.Stdout).Encode(r)
		}(id)
	}
}

func send(client *http.Client, url string, r *result) (err error) {
	if address, found := strings.CutPrefix(url, "tcp://"); found {
		r.Status = http.StatusOK
		r.Body, err = exchangeLine(address)
		return err
	}
	return post(client, url, r)
}

func post(client *http.Client, url string, r *result) error {
	request, err := http.NewRequest(http.MethodPost, url, strings.NewReader(`{"order":"A-4711"}`))
	if err != nil {
		return err
	}
	// Without a way to rewind the body, the transport never retries, even if it has not written anything yet.
	request.GetBody = nil
	trace := &httptrace.ClientTrace{GotConn: func(connection httptrace.GotConnInfo) { r.Reused = connection.Reused }}
	response, err := client.Do(request.WithContext(httptrace.WithClientTrace(request.Context(), trace)))
	if err != nil {
		return err
	}
	defer response.Body.Close()
	body, err := io.ReadAll(response.Body)
	r.Status, r.Body = response.StatusCode, string(body)
	return err
}
