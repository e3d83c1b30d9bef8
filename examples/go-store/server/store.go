package main

import (
	"bytes"
	"encoding/json"
	"fmt"
	"io"
	"strings"
	"sync"

	"github.com/hashicorp/raft"
)

// A command is a client's request, and an entry of the Raft log.
type command struct {
	Op    string
	Key   string
	Value json.RawMessage
	From  json.RawMessage
}

type values map[string]json.RawMessage

// A store is the replicated state machine.
type store struct {
	mutex  sync.Mutex
	values values
}

func (s *store) Apply(entry *raft.Log) any {
	var c command
	if err := json.Unmarshal(entry.Data, &c); err != nil {
		return err
	}
	return s.execute(c)
}

func (s *store) execute(c command) any {
	s.mutex.Lock()
	defer s.mutex.Unlock()
	current, exists := s.values[c.Key]
	switch c.Op {
	case "read":
		return current
	case "scan":
		return s.values.withPrefix(c.Key)
	case "write":
		s.values[c.Key] = c.Value
		return nil
	case "cas":
		matches := exists && bytes.Equal(current, c.From)
		if matches {
			s.values[c.Key] = c.Value
		}
		return matches
	case "delete":
		delete(s.values, c.Key)
		return exists
	}
	return fmt.Errorf("unknown operation %q", c.Op)
}

func (s *store) Snapshot() (raft.FSMSnapshot, error) {
	s.mutex.Lock()
	defer s.mutex.Unlock()
	return s.values.withPrefix(""), nil
}

func (s *store) Restore(snapshot io.ReadCloser) error {
	defer snapshot.Close()
	s.mutex.Lock()
	defer s.mutex.Unlock()
	// Decoding into a map keeps its keys, including those that were deleted before the snapshot.
	if !planted("merged-snapshot") {
		s.values = values{}
	}
	return json.NewDecoder(snapshot).Decode(&s.values)
}

func (v values) withPrefix(prefix string) values {
	found := values{}
	for key, value := range v {
		if strings.HasPrefix(key, prefix) {
			found[key] = value
		}
	}
	return found
}

func (v values) Persist(sink raft.SnapshotSink) error {
	if err := json.NewEncoder(sink).Encode(v); err != nil {
		sink.Cancel()
		return err
	}
	return sink.Close()
}

func (v values) Release() {}
