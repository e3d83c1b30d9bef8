package main

import "sync"

// A store has a table, and a cache from which readers take values without the lock.
type store struct {
	mu    sync.Mutex
	table map[string]string
	cache sync.Map
}

func (s *store) get(key string) string {
	if value, ok := s.cache.Load(key); ok {
		return value.(string)
	}
	s.mu.Lock()
	value := s.table[key]
	s.mu.Unlock()
	s.cache.Store(key, value)
	return value
}

func (s *store) put(key, value string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.table[key] = value
	s.cache.Delete(key)
}
