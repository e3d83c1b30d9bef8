// Checks the cas-register histories in a file with Porcupine, and prints results and cost as JSON. See ../../README.md.
package main

import (
	"bufio"
	"encoding/json"
	"fmt"
	"os"
	"strconv"
	"syscall"
	"time"

	"github.com/anishathalye/porcupine"
)

type operation struct {
	History, Client, Key int
	F, A, B, Output      string
	Call, Return         int64
	Returned             bool
}

func main() {
	file, _ := os.Open(os.Args[1])
	timeoutMs, _ := strconv.Atoi(os.Args[2])
	lines := bufio.NewReaderSize(file, 1<<20)
	decoder := json.NewDecoder(lines)
	var first operation
	if err := decoder.Decode(&first); err != nil {
		panic(err)
	}
	var histories [][]porcupine.Operation
	for decoder.More() {
		one := new(operation)
		if err := decoder.Decode(one); err != nil {
			panic(err)
		}
		for len(histories) <= one.History {
			histories = append(histories, nil)
		}
		at := &histories[one.History]
		*at = append(*at, porcupine.Operation{ClientId: one.Client, Input: one, Call: one.Call, Output: one, Return: one.Return})
	}
	model := porcupine.Model{
		Partition: byKey,
		Init:      func() interface{} { return first.A },
		Step:      step,
	}
	counts := map[porcupine.CheckResult]int{}
	before := cpu()
	for _, history := range histories {
		counts[porcupine.CheckOperationsTimeout(model, history, time.Duration(timeoutMs)*time.Millisecond)]++
	}
	after := cpu()
	var usage syscall.Rusage
	syscall.Getrusage(syscall.RUSAGE_SELF, &usage)
	fmt.Printf("{\"Ok\":%d,\"Illegal\":%d,\"Unknown\":%d,\"CpuMs\":%f,\"PeakMb\":%f}\n",
		counts[porcupine.Ok], counts[porcupine.Illegal], counts[porcupine.Unknown],
		float64((after-before).Microseconds())/1000, float64(usage.Maxrss)/1024)
}

func cpu() time.Duration {
	var usage syscall.Rusage
	syscall.Getrusage(syscall.RUSAGE_SELF, &usage)
	return time.Duration(usage.Utime.Nano() + usage.Stime.Nano())
}

func byKey(history []porcupine.Operation) [][]porcupine.Operation {
	parts := map[int][]porcupine.Operation{}
	for _, one := range history {
		key := one.Input.(*operation).Key
		parts[key] = append(parts[key], one)
	}
	var all [][]porcupine.Operation
	for _, part := range parts {
		all = append(all, part)
	}
	return all
}

func step(state, input, output interface{}) (bool, interface{}) {
	value, one := state.(string), input.(*operation)
	switch one.F {
	case "read":
		return !one.Returned || value == one.Output, state
	case "write":
		return true, one.A
	}
	isSwap := value == one.A
	if !one.Returned {
		if isSwap {
			return true, one.B
		}
		return true, state
	}
	switch one.Output {
	case "true":
		if isSwap {
			return true, one.B
		}
		return false, state
	case "false":
		return !isSwap, state
	}
	return !isSwap && one.Output == "{\"observed\":"+value+"}", state
}
