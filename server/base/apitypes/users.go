package apitypes

// User is an account with what it may do.
type User struct {
	Name        string       `json:"name"`
	Login       string       `json:"login" enum:"password,ldap,sso"`
	Roles       []string     `json:"roles"`
	Permissions []Permission `json:"permissions" doc:"those of all its roles; ROLE_ADMIN needs none"`
	Effective   []Permission `json:"effective" doc:"for each resource of its permissions, all actions that the user has there, because permissions add up"`
	ReadsAll    bool         `json:"readsAll" doc:"the user may also read everything, because authentication is off"`
}

// Permission allows actions on a resource.
type Permission struct {
	Resource string `json:"resource" doc:"such as dev:*:* or dev:shop:config/app-*, with the ID of the namespace; a change also takes its name"`
	Action   string `json:"action" doc:"letters of r, v, w and e; in a change, empty revokes the permission"`
}

// UserList has all users.
type UserList struct {
	Users []User `json:"users" doc:"by name"`
}

// UserChange changes what a user may do, and leaves the rest.
type UserChange struct {
	Permissions []Permission `json:"permissions" optional:"true" doc:"each replaces the user's actions on its resource"`
	AddRoles    []string     `json:"addRoles" optional:"true"`
	RemoveRoles []string     `json:"removeRoles" optional:"true"`
}

// NewUser is a user to create.
type NewUser struct {
	Name     string `json:"name"`
	Password string `json:"password" doc:"at least 12 characters"`
	UserChange
}

// DeletedUser lists what ended with a user.
type DeletedUser struct {
	Sessions   int      `json:"sessions" doc:"number of sessions of the console and the command line"`
	Tokens     []string `json:"tokens" doc:"names of the revoked API tokens. That of another owner is followed by the owner in parentheses"`
	KeptTokens []string `json:"keptTokens,omitempty" doc:"name and owner of the API tokens that the user created for others, and that stay valid"`
}
