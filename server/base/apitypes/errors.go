package apitypes

import (
	"github.com/nacre-server/nacre/server/base/advice"
	"github.com/nacre-server/nacre/server/base/fault"
)

// ErrorAnswer is the body of all error responses.
type ErrorAnswer struct {
	Error ErrorBody `json:"error"`
}

// ErrorBody says why a request failed.
type ErrorBody struct {
	Kind    string           `json:"kind" enum:"internal,invalid,notFound,conflict,denied,limited,unavailable" doc:"error type for programs"`
	Message string           `json:"message" doc:"description for people, whose wording can change"`
	Result  string           `json:"result,omitempty" enum:"unknown" doc:"unknown: the write may have taken effect, or may still do so; check before you repeat it"`
	Code    fault.Code       `json:"code" doc:"cause for programs, or the kind if the cause has no code. Later versions add codes, so fall back to the kind"`
	Advice  []advice.Command `json:"advice,omitempty" doc:"commands that the message suggests"`
}

// HeaderVersion has the server's version and commit in the responses of Nacre's API, except those for archives.
const HeaderVersion = "Nacre-Version"

// HeaderLogin has the value LoginIgnored if a server without application logins refuses a request whose login was invalid.
const (
	HeaderLogin  = "Nacre-Login"
	LoginIgnored = "ignored"
)
