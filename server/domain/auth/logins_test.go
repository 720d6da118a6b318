package auth

import "github.com/nacre-server/nacre/server/domain/auth/authpb"

func openOf(n *authpb.Session, u *User) *authpb.Open {
	return &authpb.Open{Session: n, IfHash: u.Hash, MaxUser: maxSessionsPerUser, MaxAll: maxSessions}
}
