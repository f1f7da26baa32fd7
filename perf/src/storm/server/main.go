// The Go server that perf/storm compares with. It makes a mutual TLS 1.3 handshake, answers one
// request, and keeps the link until the client closes it. It reads relay.pem, relay.key and ca.pem.
package main

import (
	"bufio"
	"crypto/tls"
	"crypto/x509"
	"fmt"
	"io"
	"log"
	"net"
	"net/textproto"
	"os"
	"sync/atomic"
)

func main() {
	identity, err := tls.LoadX509KeyPair("relay.pem", "relay.key")
	if err != nil {
		log.Fatal(err)
	}
	ca, err := os.ReadFile("ca.pem")
	if err != nil {
		log.Fatal(err)
	}
	clients := verifier{roots: x509.NewCertPool()}
	clients.roots.AppendCertsFromPEM(ca)
	listener, err := tls.Listen("tcp", "127.0.0.1:0", &tls.Config{
		MinVersion:             tls.VersionTLS13,
		Certificates:           []tls.Certificate{identity},
		SessionTicketsDisabled: true,
		ClientAuth:             tls.RequireAnyClientCert,
		VerifyConnection:       clients.verify,
	})
	if err != nil {
		log.Fatal(err)
	}
	fmt.Printf("ready listen=%s\n", listener.Addr())
	for {
		link, err := listener.Accept()
		if err != nil {
			log.Fatal(err)
		}
		go answer(link)
	}
}

// Like a relay, a verifier checks the certificate of each broker, and that of the bridge only once.
type verifier struct {
	roots  *x509.CertPool
	bridge atomic.Pointer[x509.Certificate]
}

func (v *verifier) verify(state tls.ConnectionState) error {
	leaf := state.PeerCertificates[0]
	if leaf.Equal(v.bridge.Load()) {
		return nil
	}
	role := x509.ExtKeyUsageClientAuth
	if len(leaf.ExtKeyUsage) == 1 && leaf.ExtKeyUsage[0] == x509.ExtKeyUsageServerAuth {
		role = x509.ExtKeyUsageServerAuth
	}
	_, err := leaf.Verify(x509.VerifyOptions{Roots: v.roots, KeyUsages: []x509.ExtKeyUsage{role}})
	if err == nil && role == x509.ExtKeyUsageServerAuth {
		v.bridge.Store(leaf)
	}
	return err
}

func answer(link net.Conn) {
	defer link.Close()
	request := bufio.NewReaderSize(link, 64)
	for lines := textproto.NewReader(request); ; {
		line, err := lines.ReadLine()
		if err != nil {
			log.Print(err)
			return
		}
		if line == "" {
			break
		}
	}
	if _, err := io.WriteString(link, "HTTP/1.1 204 No Content\r\n\r\n"); err == nil {
		_, _ = request.ReadByte() // returns when the client closes
	}
}
