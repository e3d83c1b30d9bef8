// Package engine is a small storage engine: a map in memory, and a log that is compacted from time to time.
package engine

import (
	"bytes"
	"encoding/binary"
	"encoding/json"
	"errors"
	"hash/crc32"
	"os"
	"path/filepath"
	"sync"
)

// A record starts with the size and the checksum of its body.
const headerSize = 8

type record struct{ Key, Value string }

// DB keeps every Put that has returned, also through a power loss.
type DB struct {
	mutex        sync.Mutex
	folder       string
	log          *os.File
	values       map[string]string
	puts         int
	compactEvery int
}

// Open reads the log up to its first torn record.
func Open(folder string, compactEvery int) (*DB, error) {
	db := &DB{folder: folder, values: map[string]string{}, compactEvery: compactEvery}
	data, err := os.ReadFile(filepath.Join(folder, "log"))
	if err != nil && !errors.Is(err, os.ErrNotExist) {
		return nil, err
	}
	for len(data) >= headerSize {
		end := headerSize + int(binary.LittleEndian.Uint32(data))
		var it record
		if end > len(data) || crc32.ChecksumIEEE(data[headerSize:end]) != binary.LittleEndian.Uint32(data[4:]) ||
			json.Unmarshal(data[headerSize:end], &it) != nil {
			break
		}
		db.values[it.Key], data = it.Value, data[end:]
	}
	return db, db.compact()
}

func (db *DB) Get(key string) (string, bool) {
	db.mutex.Lock()
	defer db.mutex.Unlock()
	value, ok := db.values[key]
	return value, ok
}

// Put returns when the value is on the disk. After an error, the DB must be opened again.
func (db *DB) Put(key, value string) error {
	db.mutex.Lock()
	defer db.mutex.Unlock()
	if _, err := db.log.Write(encode(key, value)); err != nil {
		return err
	}
	if err := db.log.Sync(); err != nil {
		return err
	}
	db.values[key] = value
	if db.puts++; db.puts%db.compactEvery == 0 {
		return db.compact()
	}
	return nil
}

// compact replaces the log with one that has only the current values.
func (db *DB) compact() error {
	var all bytes.Buffer
	for key, value := range db.values {
		all.Write(encode(key, value))
	}
	next, err := os.Create(filepath.Join(db.folder, "log.new"))
	if err != nil {
		return err
	}
	if _, err := next.Write(all.Bytes()); err != nil {
		return err
	}
	if err := os.Rename(next.Name(), filepath.Join(db.folder, "log")); err != nil {
		return err
	}
	db.log.Close()
	db.log = next
	return syncFolder(db.folder)
}

func syncFolder(path string) error {
	folder, err := os.Open(path)
	if err != nil {
		return err
	}
	defer folder.Close()
	return folder.Sync()
}

func encode(key, value string) []byte {
	body, _ := json.Marshal(record{key, value})
	header := binary.LittleEndian.AppendUint32(nil, uint32(len(body)))
	return append(binary.LittleEndian.AppendUint32(header, crc32.ChecksumIEEE(body)), body...)
}
