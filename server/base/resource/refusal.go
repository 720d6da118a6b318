package resource

import (
	"errors"
	"strconv"
	"strings"
)

// Illegal returns the message of Nacos' parameter check for an invalid character.
func Illegal(field string) string {
	return "Param '" + field + "' is illegal, illegal characters should not appear in the param."
}

// PortRange is the message of Nacos' parameter check for an invalid port.
const PortRange = "Param 'port' is illegal, the value should be between 0 and 65535."

// TooLong returns the message of Nacos' parameter check for a value that exceeds the maximum number of
// characters.
func TooLong(field string, most int) string {
	return "Param '" + field + "' is illegal, the param length should not exceed " + strconv.Itoa(most) + "."
}

// Refusal returns the message of Nacos' parameter check for a *Violation. ok is false if err is something
// else or reports a missing name.
func Refusal(err error) (text string, ok bool) {
	if err == nil {
		return "", false // return before v is allocated, because this runs for each request
	}
	var v *Violation
	if !errors.As(err, &v) || v.Missing {
		return "", false
	}
	if v.Max == 0 {
		return Illegal(string(v.Field)), true
	}
	return TooLong(string(v.Field), v.Max), true
}

// CheckNames is Nacos' parameter check of a namespace, a dataId and a group. Blank values are valid. It
// returns the error message, or "" if all are valid.
func CheckNames(namespace, dataID, group string) string {
	if strings.TrimSpace(namespace) != "" {
		if text, bad := Refusal(CheckNamespace(namespace)); bad {
			return text
		}
	}
	if strings.TrimSpace(dataID) != "" {
		if text, bad := Refusal(CheckName(FieldDataID, dataID)); bad {
			return text
		}
	}
	if strings.TrimSpace(group) != "" {
		if text, bad := Refusal(CheckName(FieldGroup, group)); bad {
			return text
		}
	}
	return ""
}
