// Package ext stands in for a module inside Traefik's, which a module proxy does not serve.
package ext

import (
	"errors"

	"github.com/go-acme/lego/v5/challenge"
)

type HTTP struct{}

type Router struct{}

// NewDNSChallengeProviderByName replaces lego's, whose providers are half of all code. The add-on could not give them credentials.
func NewDNSChallengeProviderByName(string) (challenge.Provider, error) {
	return nil, errors.New("this build has no DNS providers: use the official image")
}
