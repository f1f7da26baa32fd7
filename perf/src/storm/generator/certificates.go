package main

import (
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/pem"
	"log"
	"os"
	"time"
)

// The certificates have the keys and extensions of those that a bridge issues.

func newCA() tls.Certificate {
	return sign(&x509.Certificate{IsCA: true, MaxPathLenZero: true, KeyUsage: x509.KeyUsageCertSign}, nil)
}

func newLeaf(ca tls.Certificate, purpose x509.ExtKeyUsage) tls.Certificate {
	leaf := sign(&x509.Certificate{
		KeyUsage:     x509.KeyUsageDigitalSignature,
		ExtKeyUsage:  []x509.ExtKeyUsage{purpose},
		SubjectKeyId: []byte(rand.Text()[:20]),
	}, &ca)
	leaf.Certificate = append(leaf.Certificate, ca.Leaf.Raw)
	return leaf
}

// withOtherKey returns a CA whose certificates are right in everything but their signature.
func withOtherKey(ca tls.Certificate) tls.Certificate {
	key, leaf := newKey(), *ca.Leaf
	leaf.PublicKey = key.Public()
	return tls.Certificate{PrivateKey: key, Leaf: &leaf}
}

func newKey() *ecdsa.PrivateKey {
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	exitOn(err)
	return key
}

// sign completes the template for a new key. Without an issuer, that key signs it.
func sign(template *x509.Certificate, issuer *tls.Certificate) tls.Certificate {
	key := newKey()
	if issuer == nil {
		issuer = &tls.Certificate{PrivateKey: key, Leaf: template}
	}
	template.Subject = pkix.Name{CommonName: rand.Text()}
	template.NotBefore = time.Now().Add(-time.Minute)
	template.NotAfter = time.Now().AddDate(0, 0, 30)
	template.BasicConstraintsValid = true
	der, err := x509.CreateCertificate(rand.Reader, template, issuer.Leaf, key.Public(), issuer.PrivateKey)
	exitOn(err)
	leaf, err := x509.ParseCertificate(der)
	exitOn(err)
	return tls.Certificate{Certificate: [][]byte{der}, PrivateKey: key, Leaf: leaf}
}

func save(name string, identity tls.Certificate) {
	var chain []byte
	for _, der := range identity.Certificate {
		chain = append(chain, pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: der})...)
	}
	exitOn(os.WriteFile(name+".pem", chain, 0o644))
	key, err := x509.MarshalPKCS8PrivateKey(identity.PrivateKey)
	exitOn(err)
	exitOn(os.WriteFile(name+".key", pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: key}), 0o600))
}

func load(name string) tls.Certificate {
	identity, err := tls.LoadX509KeyPair(name+".pem", name+".key")
	exitOn(err)
	return identity
}

func exitOn(err error) {
	if err != nil {
		log.Fatal(err)
	}
}
