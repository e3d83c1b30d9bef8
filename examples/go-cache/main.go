// The server of docs/find-a-race.md.
package main

import (
	"io"
	"log"
	"net/http"
	"os"
)

func main() {
	s := &store{table: map[string]string{}}
	log.Fatal(http.ListenAndServe(os.Args[1], s))
}

func (s *store) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	if r.Method == http.MethodPut {
		value, err := io.ReadAll(r.Body)
		if err != nil {
			http.Error(w, err.Error(), http.StatusBadRequest)
			return
		}
		s.put(r.URL.Path, string(value))
	} else if value := s.get(r.URL.Path); value != "" {
		io.WriteString(w, value)
	} else {
		io.WriteString(w, "null")
	}
}
