package main

import (
	"encoding/json"
	"fmt"
	"net/http"
	"time"

	"github.com/hashicorp/raft"
)

type api struct {
	raft  *raft.Raft
	store *store
}

func (a *api) routes() http.Handler {
	mux := http.NewServeMux()
	mux.Handle("/command", a.handler(a.command))
	mux.Handle("/replica", a.handler(a.replica))
	mux.Handle("/status", a.handler(a.status))
	mux.Handle("/transfer", a.handler(a.transfer))
	mux.Handle("/snapshot", a.handler(a.snapshot))
	return mux
}

// handler responds with JSON. The status 421 means that nothing was done, and its body names the leader, if it is known.
func (a *api) handler(serve func(*http.Request) (any, error)) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		result, err := serve(r)
		switch err {
		case nil:
			json.NewEncoder(w).Encode(result)
		case raft.ErrNotLeader, raft.ErrLeadershipTransferInProgress:
			_, leader := a.raft.LeaderWithID()
			w.WriteHeader(http.StatusMisdirectedRequest)
			fmt.Fprint(w, leader)
		default:
			http.Error(w, err.Error(), http.StatusInternalServerError)
		}
	}
}

// command sends every operation through the log, even a read.
func (a *api) command(r *http.Request) (any, error) {
	var c command
	if err := json.NewDecoder(r.Body).Decode(&c); err != nil {
		return nil, err
	}
	if a.raft.State() != raft.Leader {
		return nil, raft.ErrNotLeader
	}
	if planted("stale-read") && c.Op == "read" {
		return a.store.execute(c), nil
	}
	entry, err := json.Marshal(c)
	if err != nil {
		return nil, err
	}
	applied := a.raft.Apply(entry, time.Second)
	if planted("early-ack") && c.Op == "write" {
		return nil, nil
	}
	if err := applied.Error(); err != nil {
		return nil, err
	}
	if err, failed := applied.Response().(error); failed {
		return nil, err
	}
	return applied.Response(), nil
}

// replica returns this node's own copy of each key, however stale it is.
func (a *api) replica(r *http.Request) (any, error) {
	var keys []string
	if err := json.NewDecoder(r.Body).Decode(&keys); err != nil {
		return nil, err
	}
	copies := make([]any, len(keys))
	for i, key := range keys {
		copies[i] = a.store.execute(command{Op: "read", Key: key})
	}
	return copies, nil
}

func (a *api) status(*http.Request) (any, error) {
	return a.raft.State().String(), nil
}

func (a *api) transfer(*http.Request) (any, error) {
	return nil, a.raft.LeadershipTransfer().Error()
}

func (a *api) snapshot(*http.Request) (any, error) {
	return nil, a.raft.Snapshot().Error()
}
