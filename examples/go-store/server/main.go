// A replicated key-value store on hashicorp/raft. See docs/test-your-own-service.md.
package main

import (
	"flag"
	"fmt"
	"log"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/hashicorp/raft"
	boltdb "github.com/hashicorp/raft-boltdb/v2"
)

var (
	id            = flag.String("id", "n1", "the name of this node")
	listen        = flag.String("listen", "127.0.0.1:8080", "the address for clients")
	peers         = flag.String("peers", "n1=127.0.0.1:8081", "NAME=HOST:PORT of every node, separated by commas")
	data          = flag.String("data", ".", "the folder for the log and the snapshots")
	electionMs    = flag.Int("election-ms", 1000, "the election timeout")
	snapshotEvery = flag.Uint64("snapshot-every", 10000, "the number of log entries between snapshots")
	fastPath      = flag.Bool("heartbeat-fast-path", false, "handle heartbeats outside Raft's main loop, as the library does by default")
	bugs          = flag.String("bugs", "", "the planted bugs to enable, separated by commas")
)

func main() {
	flag.Parse()
	state := &store{values: values{}}
	node, err := startRaft(state)
	if err != nil {
		log.Fatal(err)
	}
	log.Fatal(http.ListenAndServe(*listen, (&api{node, state}).routes()))
}

func startRaft(state *store) (*raft.Raft, error) {
	members, address := parsePeers()
	if address == "" {
		return nil, fmt.Errorf("--peers=%s has no entry for %s", *peers, *id)
	}
	transport, err := raft.NewTCPTransport(address, nil, 3, time.Second, os.Stderr)
	if err != nil {
		return nil, err
	}
	entries, err := boltdb.NewBoltStore(filepath.Join(*data, "raft.db"))
	if err != nil {
		return nil, err
	}
	snapshots, err := raft.NewFileSnapshotStore(*data, 2, os.Stderr)
	if err != nil {
		return nil, err
	}
	config := raftConfig()
	// Only the first start bootstraps. Later starts find the members in the log.
	err = raft.BootstrapCluster(config, entries, entries, snapshots, transport, members)
	if err != nil && err != raft.ErrCantBootstrap {
		return nil, err
	}
	return raft.NewRaft(config, state, entries, entries, snapshots, orderedTransport{transport})
}

// An orderedTransport sends heartbeats through Raft's main loop. Their fast path has a race that makes replicas
// diverge: https://github.com/hashicorp/raft/issues/695.
type orderedTransport struct{ *raft.NetworkTransport }

func (t orderedTransport) SetHeartbeatHandler(handler func(raft.RPC)) {
	if *fastPath {
		t.NetworkTransport.SetHeartbeatHandler(handler)
	}
}

func parsePeers() (members raft.Configuration, ownAddress string) {
	for _, peer := range strings.Split(*peers, ",") {
		name, address, _ := strings.Cut(peer, "=")
		members.Servers = append(members.Servers, raft.Server{ID: raft.ServerID(name), Address: raft.ServerAddress(address)})
		if name == *id {
			ownAddress = address
		}
	}
	return members, ownAddress
}

func raftConfig() *raft.Config {
	config := raft.DefaultConfig()
	config.LocalID = raft.ServerID(*id)
	config.LogLevel = "INFO"
	config.ElectionTimeout = time.Duration(*electionMs) * time.Millisecond
	config.HeartbeatTimeout = config.ElectionTimeout
	config.LeaderLeaseTimeout = config.ElectionTimeout
	config.SnapshotInterval = config.ElectionTimeout
	config.SnapshotThreshold = *snapshotEvery
	config.TrailingLogs = *snapshotEvery
	return config
}

// planted reports whether a deliberate bug is enabled.
func planted(bug string) bool {
	return strings.Contains(*bugs, bug)
}
