package main

import (
	"bytes"
	"encoding/json"
	"io"
	"net/http"
	"strings"
	"time"
)

const methodNotFound = -32601

var client = http.Client{Timeout: 10 * time.Second, Transport: &http.Transport{MaxIdleConnsPerHost: 100}}

func call(url, method string, args []json.RawMessage) (json.RawMessage, *failure) {
	switch method {
	case "read", "delete", "scan":
		return post(url+"/command", object{"op": method, "key": args[0]})
	case "write":
		return post(url+"/command", object{"op": method, "key": args[0], "value": args[1]})
	case "cas":
		return post(url+"/command", object{"op": method, "key": args[0], "from": args[1], "value": args[2]})
	case "readReplica":
		return post(url+"/replica", args[0])
	}
	return nil, &failure{Code: methodNotFound, Message: "unknown method " + method}
}

// post never retries, because the first attempt may have taken effect.
func post(url string, body any) (json.RawMessage, *failure) {
	encoded, err := json.Marshal(body)
	if err != nil {
		return nil, &failure{Message: err.Error()}
	}
	response, err := client.Post(url, "application/json", bytes.NewReader(encoded))
	if err != nil {
		return nil, &failure{Message: err.Error()}
	}
	defer response.Body.Close()
	text, err := io.ReadAll(response.Body)
	switch {
	case err != nil:
		return nil, &failure{Message: err.Error()}
	case response.StatusCode == http.StatusOK:
		return text, nil
	case response.StatusCode == http.StatusMisdirectedRequest:
		return nil, &failure{Message: "not the leader", Data: object{"definite": true, "leader": string(text)}}
	}
	return nil, &failure{Message: strings.TrimSpace(string(text))}
}
