// The generator of perf/storm. It keeps its files in the current folder, and ends with exit code 1
// at the first link that fails.
//
//	generator init            creates the bridge CA and the bridge's certificate
//	generator [OPTIONS] round opens new pairs, prints what TLS has negotiated, and closes them
//	generator [OPTIONS] check fails unless a broker with a wrongly signed certificate is rejected
package main

import (
	"crypto/tls"
	"crypto/x509"
	"errors"
	"flag"
	"fmt"
	"log"
	"maps"
	"net"
	"slices"
	"sync"
	"sync/atomic"
)

const concurrentPairs = 32

type pair struct{ bridge, broker link }

func main() {
	log.SetFlags(0)
	target := contender{keyExchanges: []tls.CurveID{tls.X25519MLKEM768, tls.X25519}}
	flag.StringVar(&target.address, "address", "", "where the contender listens")
	flag.BoolVar(&target.isRelay, "relay", false, "announce and wait for PAIRED, instead of an HTTP request")
	classic := flag.Bool("classic", false, "offer only X25519")
	first := flag.Int("first", 0, "number of the first pair, which determines its source addresses")
	count := flag.Int("pairs", 1, "pairs of the round")
	flag.Parse()
	if *classic {
		target.keyExchanges = []tls.CurveID{tls.X25519}
	}
	switch flag.Arg(0) {
	case "init":
		ca := newCA()
		save("ca", ca)
		save("bridge", newLeaf(ca, x509.ExtKeyUsageServerAuth))
	case "round":
		pairs := openPairs(target, *first, *count)
		if target.isRelay {
			exitOn(awaitPaired(pairs))
		}
		printNegotiated(pairs)
	case "check":
		exitOn(checkVerification(target))
	default:
		log.Fatal("name a command: init, round or check")
	}
}

func openPairs(target contender, first, count int) []pair {
	ca, bridge := load("ca"), load("bridge")
	brokers := make([]tls.Certificate, count)
	for i := range brokers {
		brokers[i] = newLeaf(ca, x509.ExtKeyUsageClientAuth)
	}
	pairs := make([]pair, count)
	var taken atomic.Int64
	var workers sync.WaitGroup
	for range concurrentPairs {
		workers.Go(func() {
			for i := int(taken.Add(1)) - 1; i < count; i = int(taken.Add(1)) - 1 {
				var err error
				pairs[i].bridge, err = target.open(roleBridge, first+i, bridge)
				exitOn(err)
				pairs[i].broker, err = target.open(roleBroker, first+i, brokers[i])
				exitOn(err)
			}
		})
	}
	workers.Wait()
	return pairs
}

// awaitPaired compares the pair_ids as sets, because the relay may give a broker any bridge link.
func awaitPaired(pairs []pair) error {
	bridges, brokers := map[uint64]bool{}, map[uint64]bool{}
	for _, each := range pairs {
		bridge, err := each.bridge.awaitPairID()
		if err != nil {
			return err
		}
		broker, err := each.broker.awaitPairID()
		if err != nil {
			return err
		}
		bridges[bridge], brokers[broker] = true, true
	}
	if len(brokers) != len(pairs) || !maps.Equal(bridges, brokers) {
		return errors.New("bridge and broker links have different pair_ids")
	}
	return nil
}

func printNegotiated(pairs []pair) {
	seen := map[string]bool{}
	for _, each := range pairs {
		seen[each.bridge.negotiated], seen[each.broker.negotiated] = true, true
	}
	for _, negotiated := range slices.Sorted(maps.Keys(seen)) {
		fmt.Println(negotiated)
	}
}

func checkVerification(target contender) error {
	_, err := target.open(roleBroker, 0, newLeaf(withOtherKey(load("ca")), x509.ExtKeyUsageClientAuth))
	if err == nil {
		return errors.New("it accepts a certificate that the CA has not signed, so it does less work than the others")
	}
	// A server that closes with unread bytes sends a reset, which can overtake its alert.
	var network *net.OpError
	if errors.Is(err, proofInvalid) || errors.As(err, &network) && network.Op != "dial" && !network.Timeout() {
		return nil
	}
	return err
}
