package main

import (
	"bufio"
	"crypto/sha256"
	"crypto/tls"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"time"
)

// See docs/protocol.md.
const (
	magic        = "BCN1"
	announceSize = 48
	frameSize    = 16

	roleBridge = 1
	roleBroker = 2

	typeAnnounce = 1
	typeWaiting  = 2
	typePaired   = 3
	typeRejected = 4

	proofInvalid = rejection(12)
)

const timeout = time.Minute

type rejection byte

func (code rejection) Error() string {
	return fmt.Sprintf("the relay rejected a link with code %d (see docs/protocol.md)", byte(code))
}

type contender struct {
	address      string
	isRelay      bool
	keyExchanges []tls.CurveID
}

type link struct {
	socket net.Conn
	// The key exchange and the cipher suite, separated by a space.
	negotiated string
}

// open returns when the contender has accepted the certificate. The end of the handshake does not
// show that in TLS 1.3, so it waits for an answer.
func (c contender) open(role byte, number int, identity tls.Certificate) (link, error) {
	source := net.IPv4(127, role<<6|byte(number>>16), byte(number>>8), byte(number))
	dialer := net.Dialer{LocalAddr: &net.TCPAddr{IP: source}, Timeout: timeout, KeepAlive: -1}
	socket, err := dialer.Dial("tcp", c.address)
	if err != nil {
		return link{}, err
	}
	config := &tls.Config{
		MinVersion:           tls.VersionTLS13,
		CurvePreferences:     c.keyExchanges,
		InsecureSkipVerify:   true, // perf/storm has just started this server
		GetClientCertificate: func(*tls.CertificateRequestInfo) (*tls.Certificate, error) { return &identity, nil },
	}
	if c.isRelay {
		config.NextProtos = []string{"brp/1"}
	}
	session := tls.Client(socket, config)
	if err := errors.Join(socket.SetDeadline(time.Now().Add(timeout)), session.Handshake()); err != nil {
		return link{}, fmt.Errorf("the TLS handshake failed: %w", err)
	}
	if c.isRelay {
		err = announce(session, role, sha256.Sum256(identity.Certificate[1]))
	} else {
		err = request(session)
	}
	state := session.ConnectionState()
	return link{socket, fmt.Sprint(state.CurveID, " ", tls.CipherSuiteName(state.CipherSuite))}, err
}

// announce leaves the link without outer TLS.
func announce(session *tls.Conn, role byte, infoHash [sha256.Size]byte) error {
	message := make([]byte, announceSize)
	copy(message, magic)
	message[4], message[5] = typeAnnounce, role
	copy(message[8:], infoHash[:])
	if _, err := session.Write(message); err != nil {
		return err
	}
	frame, err := readFrame(session)
	switch err {
	case io.EOF: // close_notify: the announce is accepted
		return session.CloseWrite()
	case nil:
		return fmt.Errorf("unexpected frame %x", frame)
	default:
		return err
	}
}

func request(session *tls.Conn) error {
	if _, err := io.WriteString(session, "GET / HTTP/1.1\r\nHost: storm\r\n\r\n"); err != nil {
		return err
	}
	answer, err := http.ReadResponse(bufio.NewReader(session), nil)
	if err == nil && answer.StatusCode != http.StatusNoContent {
		return fmt.Errorf("unexpected answer %s", answer.Status)
	}
	return err
}

func (l link) awaitPairID() (uint64, error) {
	if err := l.socket.SetDeadline(time.Now().Add(timeout)); err != nil {
		return 0, err
	}
	frame, err := readFrame(l.socket)
	if err == nil && frame[4] == typeWaiting {
		frame, err = readFrame(l.socket)
	}
	if err != nil {
		return 0, fmt.Errorf("a link was not paired: %w", err)
	}
	if frame[4] != typePaired {
		return 0, fmt.Errorf("unexpected frame %x", frame)
	}
	return binary.BigEndian.Uint64(frame[8:]), nil
}

// readFrame returns REJECTED as an error.
func readFrame(source io.Reader) (frame [frameSize]byte, err error) {
	if _, err = io.ReadFull(source, frame[:]); err == nil && frame[4] == typeRejected {
		err = rejection(frame[5])
	}
	return frame, err
}
