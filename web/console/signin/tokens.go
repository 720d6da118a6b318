package signin

import (
	"net/url"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/gofiber/fiber/v2"

	"github.com/nacre-server/nacre/server/base/clock"
	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/domain/auth"
	"github.com/nacre-server/nacre/server/domain/auth/apitoken"
	"github.com/nacre-server/nacre/views/components"
	"github.com/nacre-server/nacre/views/i18n"
	"github.com/nacre-server/nacre/views/login"
	"github.com/nacre-server/nacre/web/console/page"
	"github.com/nacre-server/nacre/web/console/page/paging"
)

const (
	// expiryWarning is the remaining lifetime below which a token is marked as expiring.
	expiryWarning = 14 * 24 * time.Hour
	// defaultDays is the preselected lifetime of a token.
	defaultDays = "90"
	everyone    = "*"
)

func tokenRoutes(account *page.Router) {
	on := page.With(newView)
	account.Get(page.PathTokens, on(func(v *view) error { return v.tokens(nil) }))
	account.Get(page.PathTokens+"/new", on((*view).newToken))
	account.Post(page.PathTokens, on((*view).createToken))
	account.Post(page.PathTokens+"/revoke", on((*view).revokeToken))
}

// tokensURL returns the URL of the page with a user's tokens. Pass the `everyone` constant for the tokens of all
// users.
func (v *view) tokensURL(user string) string {
	if user == v.User.Name {
		return page.PathTokens
	}
	return page.PathTokens + "?" + url.Values{"user": {user}}.Encode()
}

// tokens shows the user's API tokens. Administrators can also view those of other users. `created` describes a
// token that was just created, if any.
func (v *view) tokens(created []components.Fact) error {
	w, admin := login.AccountTextsIn(v.Words), v.IsAdmin()
	whose := v.Value("user")
	if !admin || whose == "" {
		whose = v.User.Name
	}
	m := login.Tokens{
		Page: v.accountFrame(w.Tokens, page.PathTokens), Texts: w, New: created, Owners: whose == everyone,
		Empty: components.Empty{Icon: "key", Title: w.NoTokens, Text: w.NoTokensText, Href: page.PathTokens + "/new", Action: w.CreateToken, Creates: true},
	}
	if admin {
		m.Choices = []components.Tab{
			{Href: page.PathTokens, Text: w.Mine, Current: whose == v.User.Name}, {Href: v.tokensURL(everyone), Text: w.AllUsers, Current: whose == everyone},
		}
		if whose != everyone && whose != v.User.Name {
			m.Choices = append(m.Choices, components.Tab{Href: v.tokensURL(whose), Text: whose, Current: true})
			m.Empty.Href += "?" + url.Values{"owner": {whose}}.Encode()
		}
	}
	all := v.Ops.Accounts.Tokens(v.Caller(), strings.TrimSuffix(whose, everyone))
	pageNo := paging.Number(v.Ctx, "page")
	for _, t := range paging.Rows(all, pageNo) {
		m.Rows = append(m.Rows, v.tokenRow(t))
	}
	m.Pager = paging.ShortLinks(v.Request, page.PathTokens, url.Values{"user": {whose}}, pageNo, len(all))
	return v.Render(login.TokensPage(m))
}

func (v *view) tokenRow(t *apitoken.Token) login.TokenRow {
	w := login.AccountTextsIn(v.Words)
	var derived []string
	if t.Access == apitoken.AccessAdmin { // only these can create tokens
		derived = v.Ops.Accounts.DerivedTokens(v.Caller(), t.ID)
	}
	r := login.TokenRow{
		ID: t.ID, Name: t.Name, Owner: t.Owner, Namespaces: v.namespacesOf(t), Used: v.Moment(t.UsedMs), Created: v.Moment(t.CreatedMs),
		Access: map[string]string{apitoken.AccessRead: w.Read, apitoken.AccessWrite: w.Write, apitoken.AccessAdmin: w.Admin}[t.Access],
		Revoke: components.Confirm{
			ID: "revoke-" + t.ID, Title: i18n.Fill(w.RevokeTitle, t.Name), Text: w.WithRevoked(w.RevokeText, derived), Unaffected: w.RevokeStays, Action: page.PathTokens + "/revoke", Button: w.Revoke,
			Hidden: [][2]string{{"id", t.ID}, {"back", v.Here()}}, CSRF: v.CSRF(), Words: &v.Words.Parts,
		},
	}
	if t.CreatedBy != "" && t.CreatedBy != t.Owner {
		r.CreatedBy = i18n.Fill(w.CreatedBy, t.CreatedBy)
	}
	if v.Ops.Accounts.Exists(v.Caller(), t.Owner) {
		r.OwnerHref = page.UserURL(t.Owner)
	}
	left := time.UnixMilli(t.ExpiresMs).Sub(v.Now)
	r.Expiry = components.State{Kind: "good", Text: i18n.Fill(w.ExpiresIn, v.Words.Time.For(left+time.Minute))}
	switch {
	case t.ExpiresMs == 0:
		r.Expiry.Text = w.Never
	case left <= 0:
		r.Expiry = components.State{Kind: "bad", Text: w.Expired}
	case left < expiryWarning:
		r.Expiry.Kind = "wait"
	}
	return r
}

// namespacesOf describes the namespaces that a token can access.
func (v *view) namespacesOf(t *apitoken.Token) string {
	w := login.AccountTextsIn(v.Words)
	switch {
	case t.Covers(""):
		return w.AllNamespaces
	case len(t.Namespaces) == 0:
		return w.NoneText
	}
	names := make([]string, len(t.Namespaces))
	for i, id := range t.Namespaces {
		names[i] = v.NamespaceName(id)
	}
	return strings.Join(names, ", ")
}

// newToken shows the form for a new token. It preselects read access to the current namespace.
func (v *view) newToken() error {
	return v.showNewToken(fiber.StatusOK, login.NewToken{}, apitoken.AccessRead, defaultDays, []string{v.Namespace})
}

func (v *view) showNewToken(status int, m login.NewToken, access, days string, namespaces []string) error {
	w := login.AccountTextsIn(v.Words)
	m.Page, m.Texts = v.Frame(w.CreateToken, ""), w
	m.Name = components.Field{Name: "name", Label: w.TokenName, Hint: w.TokenNameHint, Value: strings.TrimSpace(v.Ctx.FormValue("name")), Error: m.Name.Error, Required: true, MaxLength: "50", Autocomplete: "off", Autofocus: true}
	levels := []components.Option{{Value: apitoken.AccessRead, Text: w.Read, Note: w.ReadText}, {Value: apitoken.AccessWrite, Text: w.Write, Note: w.WriteText}}
	if v.IsAdmin() {
		admin, err := v.Ops.Accounts.Manage(v.Caller())
		if err != nil {
			return err
		}
		levels = append(levels, components.Option{Value: apitoken.AccessAdmin, Text: w.Admin, Note: w.AdminText})
		owner := v.Value("owner")
		if owner == "" {
			owner = v.User.Name
		}
		m.Owner = &components.Field{Name: "owner", Label: w.Owner, Value: owner, Required: true, Autocomplete: "off"}
		for _, u := range admin.Users() {
			m.Owner.Suggestions = append(m.Owner.Suggestions, u.Name)
		}
	}
	m.Access = page.Select(access, levels...)
	for _, n := range []string{"7", "30", defaultDays, "365"} {
		m.Lives = append(m.Lives, components.Option{Value: n, Text: i18n.Fill(w.Days, n)})
	}
	m.Lives = page.Select(days, append(m.Lives, components.Option{Value: "0", Text: w.Never})...)
	m.Namespaces = []components.Option{{Value: apitoken.AllNamespaces, Text: w.AllNamespaces}}
	menu, _ := v.NamespaceMenu("")
	for _, n := range menu {
		m.Namespaces = append(m.Namespaces, components.Option{Value: n.ID, Text: n.Name})
	}
	for i := range m.Namespaces {
		m.Namespaces[i].Selected = slices.Contains(namespaces, m.Namespaces[i].Value)
	}
	return v.RenderStatus(status, login.NewTokenPage(m))
}

func (v *view) createToken() error {
	w := login.AccountTextsIn(v.Words)
	r := auth.TokenRequest{Owner: v.User.Name, Name: strings.TrimSpace(v.Ctx.FormValue("name")), Access: v.Ctx.FormValue("access"), Namespaces: v.Values("namespaces")}
	if owner := strings.TrimSpace(v.Ctx.FormValue("owner")); owner != "" {
		r.Owner = owner
	}
	if r.Access == apitoken.AccessAdmin {
		r.Namespaces = nil // the form says that they don't apply
	}
	days := v.Ctx.FormValue("days", defaultDays)
	if days != "0" {
		n, _ := strconv.Atoi(days) // Create refuses the time that results from an invalid number
		r.ExpiresMs = clock.Millis(v.Clock) + int64(n)*(24*time.Hour).Milliseconds()
	}
	if len(r.Namespaces) == 0 && r.Access != apitoken.AccessAdmin {
		return v.showNewToken(fiber.StatusBadRequest, login.NewToken{NamespacesProblem: w.ChooseNamespace}, r.Access, days, nil)
	}
	secret, t, err := v.Ops.Accounts.CreateToken(v.Ctx.UserContext(), v.Caller(), r)
	if err != nil {
		var m login.NewToken
		switch {
		case fault.KindOf(err) == fault.Internal:
			return err
		case fault.CodeOf(err) == auth.CodeExists:
			m.Name.Error = w.NameTaken
		case fault.CodeOf(err) == auth.CodeName:
			m.Name.Error = login.TextsIn(v.Words).UserRule
		default:
			m.Problem = v.ErrorText(err)
		}
		return v.showNewToken(page.StatusOf(err), m, r.Access, days, r.Namespaces)
	}
	query := ""
	if !t.Covers("") {
		query = "?" + url.Values{"namespace": {t.Namespaces[0]}}.Encode()
	}
	example := "curl -H 'Authorization: Bearer " + secret + "' '" + v.Origin() + "/nacre/v1/configs" + query + "'"
	return v.tokens([]components.Fact{
		{Name: w.TokenName, Value: t.Name}, {Name: w.Token, Value: secret, Mono: true, CopyText: secret}, {Name: w.Example, Value: example, Mono: true, CopyText: example},
	})
}

func (v *view) revokeToken() error {
	id := v.Ctx.FormValue("id")
	name := id
	for _, t := range v.Ops.Accounts.Tokens(v.Caller(), "") {
		if t.ID == id {
			name = t.Name
		}
	}
	revoked, err := v.Ops.Accounts.RevokeToken(v.Ctx.UserContext(), v.Caller(), id)
	if err != nil {
		return err
	}
	back := page.LocalPath(v.Ctx.FormValue("back"))
	if !strings.HasPrefix(back, page.PathTokens) {
		back = page.PathTokens
	}
	if !revoked { // another request has revoked it
		return v.Redirect(back)
	}
	return v.Done(back, i18n.Fill(login.AccountTextsIn(v.Words).Revoked, name), "")
}
