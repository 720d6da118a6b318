package client

import (
	"net/url"
	"strings"
)

// splitLogin takes the user and password out of a list of addresses, so that no message can repeat them. It returns those of
// the first address that has some, or nil.
func splitLogin(list string) (_ string, login *url.Userinfo) {
	if !strings.Contains(list, "@") {
		return list, nil
	}
	addresses := splitAddresses(list)
	for i, address := range addresses {
		var own *url.Userinfo
		addresses[i], own = cutLogin(strings.TrimSpace(address))
		if login == nil {
			login = own
		}
	}
	return strings.Join(addresses, ","), login
}

// splitAddresses splits a list at its commas, except for those in a password: a part with an @ but no scheme continues
// the parts before it that have no @.
func splitAddresses(list string) (addresses []string) {
	start := 0 // the first part that a password can have begun in
	for part := range strings.SplitSeq(list, ",") {
		if strings.Contains(part, "://") {
			start = len(addresses)
		}
		addresses = append(addresses, part)
		if strings.Contains(part, "@") {
			addresses = append(addresses[:start], strings.Join(addresses[start:], ","))
			start = len(addresses)
		}
	}
	return addresses
}

// cutLogin is splitLogin for one address, which may be invalid.
func cutLogin(address string) (string, *url.Userinfo) {
	scheme, rest, hasScheme := strings.Cut(address, "://")
	if !hasScheme {
		rest = address
	}
	at := strings.LastIndexByte(rest, '@')
	parsed, err := url.Parse("//" + rest)
	if at < 0 || err == nil && parsed.User == nil {
		return address, nil
	}
	user, password, _ := strings.Cut(rest[:at], ":")
	login := url.UserPassword(user, password)
	if err == nil {
		login = parsed.User // without its escapes
	}
	if hasScheme {
		return scheme + "://" + rest[at+1:], login
	}
	return rest[at+1:], login
}

// WithoutLogin returns one or several addresses without their users and passwords.
func WithoutLogin(list string) string {
	list, _ = splitLogin(list)
	return list
}

// WithoutServerLogins returns the arguments of a command, without a user or password in the value of --server.
func WithoutServerLogins(args []string) []string {
	cleaned := make([]string, len(args))
	for i, arg := range args {
		address, isJoined := strings.CutPrefix(arg, "--server=")
		switch {
		case isJoined:
			cleaned[i] = "--server=" + WithoutLogin(address)
		case i > 0 && args[i-1] == "--server":
			cleaned[i] = WithoutLogin(arg)
		default:
			cleaned[i] = arg
		}
	}
	return cleaned
}
