package apitypes

// CreateTokenBody asks for a new API token.
type CreateTokenBody struct {
	Name       string   `json:"name" doc:"up to 50 letters, digits, '.', '-', '_' and '@'; unique among the owner's tokens"`
	Owner      string   `json:"owner,omitempty" empty:"refused" optional:"true" doc:"user as whom the token acts (default: you). Only administrators can create tokens for others"`
	Access     string   `json:"access" optional:"true" enum:"read,write,admin" doc:"what the token permits, but never more than the owner may do (default: read)"`
	Namespaces []string `json:"namespaces" optional:"true" doc:"IDs of the namespaces that the token can access, or * for all (default: none)"`
	ExpiresMs  *int64   `json:"expiresMs" optional:"true" doc:"expiry time in ms since 1970, 0 for never (default: in 90 days)"`
}

// RevokedToken is the result of revoking an API token.
type RevokedToken struct {
	Revoked bool     `json:"revoked"`
	Derived []string `json:"derived,omitempty" doc:"name and owner of the tokens that it created, which were revoked with it"`
}

// LoginSession is a value of HeaderLogin. With it, a login asks for an access token that ends with a session.
const LoginSession = "session"

// Logout is the result of ending a login.
type Logout struct {
	Ended bool `json:"ended"`
}
