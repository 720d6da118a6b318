//go:build !linux

package platform

import "io/fs"

// OwnerOf returns false, because only Linux has packages that run the server as a user of its own.
func OwnerOf(fs.FileInfo) (Account, bool) { return Account{}, false }

// Denies returns false, because only Linux can check the access of another user.
func (Account) Denies(string, Access) bool { return false }
