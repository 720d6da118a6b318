package storage

import (
	"encoding/json"

	"github.com/nacre-server/nacre/server/base/journal"
	"github.com/nacre-server/nacre/server/domain/auth/apitoken"
	"github.com/nacre-server/nacre/server/domain/auth/twofactor"
)

// TokenTable has the API tokens.
var TokenTable = Table[apitoken.Token]{
	Name: "nacre_token", Key: []string{"id"},
	Columns: func(t *apitoken.Token, column Column) {
		column("id", &t.ID)
		column("body", (*tokenBody)(t))
	},
	Rows: func(c journal.Change) (before, after *apitoken.Token, ok bool) {
		change, ok := c.(apitoken.Change)
		return change.Before, change.After, ok
	},
	Change: func(before, after *apitoken.Token) journal.Change {
		return apitoken.Change{Before: before, After: after}
	},
	Log:    func(t *apitoken.Token) LogKey { return LogKey{"apiToken", t.ID} },
	Logged: func(k LogKey) (*apitoken.Token, bool) { return &apitoken.Token{ID: k[1]}, k[0] == "apiToken" },
}

// tokenBody is a token as JSON, without its id. Fields added in later versions must be omitted if zero, see lockBody.
type tokenBody apitoken.Token

func (t *tokenBody) Marshal() ([]byte, error)    { return json.Marshal((*apitoken.Token)(t)) }
func (t *tokenBody) Unmarshal(body []byte) error { return json.Unmarshal(body, (*apitoken.Token)(t)) }

// TouchedTokens returns the rows of the token table that cmd reads or changes. Only their keys are set.
func TouchedTokens(cmd journal.Command) ([]*apitoken.Token, error) {
	ids, err := apitoken.Touches(cmd)
	rows := make([]*apitoken.Token, len(ids))
	for i, id := range ids {
		rows[i] = &apitoken.Token{ID: id}
	}
	return rows, err
}

// FactorTable has the second factors of users.
var FactorTable = Table[twofactor.Factor]{
	Name: "nacre_two_factor", Key: []string{"username"},
	Columns: func(f *twofactor.Factor, column Column) {
		column("username", &f.User)
		column("body", (*factorBody)(f))
	},
	Rows: func(c journal.Change) (before, after *twofactor.Factor, ok bool) {
		change, ok := c.(twofactor.Change)
		return change.Before, change.After, ok
	},
	Change: func(before, after *twofactor.Factor) journal.Change {
		return twofactor.Change{Before: before, After: after}
	},
	Log:    func(f *twofactor.Factor) LogKey { return LogKey{"twoFactor", f.User} },
	Logged: func(k LogKey) (*twofactor.Factor, bool) { return &twofactor.Factor{User: k[1]}, k[0] == "twoFactor" },
}

// factorBody is a factor as JSON, without its user. Fields added in later versions must be omitted if zero, see lockBody.
type factorBody twofactor.Factor

func (f *factorBody) Marshal() ([]byte, error) { return json.Marshal((*twofactor.Factor)(f)) }
func (f *factorBody) Unmarshal(body []byte) error {
	return json.Unmarshal(body, (*twofactor.Factor)(f))
}

// TouchedFactors returns the rows of the factor table that cmd reads or changes. Only their keys are set.
func TouchedFactors(cmd journal.Command) ([]*twofactor.Factor, error) {
	users, err := twofactor.Touches(cmd)
	rows := make([]*twofactor.Factor, len(users))
	for i, user := range users {
		rows[i] = &twofactor.Factor{User: user}
	}
	return rows, err
}
