// A client program for Faultline: JSON-RPC 2.0 on stdin and stdout, one message a line.
// To test another server, keep this file and rewrite call.go.
package main

import (
	"encoding/json"
	"io"
	"log"
	"os"
	"sync"
)

type object = map[string]any

type request struct {
	ID     *int64
	Method string
	Params struct{ Args []json.RawMessage }
}

// A failure has an unknown outcome, unless its data says that it is definite.
type failure struct {
	Code    int    `json:"code"`
	Message string `json:"message"`
	Data    object `json:"data,omitempty"`
}

func main() {
	if len(os.Args) != 2 {
		log.Fatal("usage: client URL")
	}
	input, output := json.NewDecoder(os.Stdin), json.NewEncoder(os.Stdout)
	var writing sync.Mutex
	for {
		var r request
		if err := input.Decode(&r); err == io.EOF {
			return
		} else if err != nil {
			log.Fatal(err)
		}
		if r.ID == nil {
			continue // "close" gets no response, and this client keeps no state for a session.
		}
		// A request that waits must not delay the others.
		go func() {
			response := object{"jsonrpc": "2.0", "id": r.ID}
			if result, failed := call(os.Args[1], r.Method, r.Params.Args); failed != nil {
				response["error"] = failed
			} else {
				response["result"] = result
			}
			writing.Lock()
			defer writing.Unlock()
			if err := output.Encode(response); err != nil {
				log.Fatal(err)
			}
		}()
	}
}
