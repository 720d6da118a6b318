package login

import (
	"github.com/nacre-server/nacre/views/components"
	"github.com/nacre-server/nacre/views/layout"
)

// Code is the page for the second step of a two-factor login.
type Code struct {
	layout.Page
	Texts                       *AccountTexts
	Problem                     string
	Back, EntryToken, Challenge string
}

// TwoFactor is the page for two-factor login.
type TwoFactor struct {
	layout.Page
	Texts  *AccountTexts
	Answer []components.State
	// SSO is true if the user has no local password. On reports whether two-factor login is enabled.
	SSO, On bool
	// QRPath is the SVG path of the QR code, and QRSize is the width of its view box. Secret is the new secret.
	// SecretText is the same secret, split into groups for easier typing.
	QRPath, QRSize     string
	Secret, SecretText string
	Password, Code     components.Field
	// Scripts says what two-factor login means for the user's scripts. TokenHref leads to a new API token, if the user can go there.
	Scripts, TokenHref string
	// NewRecovery are new recovery codes, which are shown once.
	NewRecovery []string
	Problem     string
}

// Tokens is the page with API tokens.
type Tokens struct {
	layout.Page
	Texts   *AccountTexts
	Choices []components.Tab
	// New lists the properties of a newly created token. They are shown only once.
	New    []components.Fact
	Owners bool // whether the table has a column with the owner
	Rows   []TokenRow
	Empty  components.Empty
	Pager  *components.Pager
}

// TokenRow is an API token in the list.
type TokenRow struct {
	ID, Name, Owner, OwnerHref string
	// CreatedBy names the creator. It is "" if that is the owner.
	CreatedBy          string
	Access, Namespaces string
	Expiry             components.State
	Used               components.Moment
	Created            components.Moment
	Revoke             components.Confirm
}

// NewToken is the page with the form for a new API token.
type NewToken struct {
	layout.Page
	Texts             *AccountTexts
	Problem           string
	Name              components.Field
	Owner             *components.Field // nil if users can only create their own tokens
	Access            []components.Option
	Lives             []components.Option
	Namespaces        []components.Option
	NamespacesProblem string
}
