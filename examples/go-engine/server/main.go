// A server that makes the engine testable: GET and PUT /KEY.
package main

import (
	"flag"
	"io"
	"log"
	"net/http"

	"example.com/engine/engine"
)

func main() {
	listen := flag.String("listen", "127.0.0.1:8080", "the address")
	data := flag.String("data", ".", "the data folder")
	compactEvery := flag.Int("compact-every", 10000, "the number of writes between two compactions")
	flag.Parse()
	db, err := engine.Open(*data, *compactEvery)
	if err != nil {
		log.Fatal(err)
	}
	log.Fatal(http.ListenAndServe(*listen, http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.Method == http.MethodGet {
			if value, ok := db.Get(r.URL.Path); ok {
				io.WriteString(w, value)
			} else {
				http.NotFound(w, r)
			}
		} else if value, err := io.ReadAll(r.Body); err != nil {
			http.Error(w, err.Error(), http.StatusBadRequest)
		} else if err := db.Put(r.URL.Path, string(value)); err != nil {
			log.Fatal(err)
		}
	})))
}
