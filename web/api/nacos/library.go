package nacos

import (
	"strings"

	"github.com/gofiber/fiber/v2"

	"github.com/nacre-server/nacre/server/base/process"
	"github.com/nacre-server/nacre/server/ops"
)

const (
	javaLibrary = "Nacos-Java-Client:v"
	// unnumberedJava is the library name that is shown for nacos-client up to 1.1.3. These versions send a placeholder
	// instead of their version number when they request configurations.
	unnumberedJava = javaLibrary + "1.x"
)

// LibraryOf returns the client library of a request and its version, such as Nacos-Java-Client:v1.4.2. The result is valid
// only during the request.
func LibraryOf(c *fiber.Ctx) string {
	h := &c.Request().Header
	agent, version := textOf(h.UserAgent()), textOf(h.PeekCanonical([]byte("Client-Version")))
	switch {
	case version == "" || strings.HasPrefix(agent, "Nacos-"):
		return agent
	case !strings.HasPrefix(agent, "Java/"):
		// The header Client-Version is used unchanged, unless the User-Agent is the JDK's default, "Java/...". The cases
		// below handle that User-Agent, which nacos-client 1.x sends when it requests configurations.
		return version
	case version == "${project.version}" || version == "unknown":
		return unnumberedJava
	case version[0] >= '0' && version[0] <= '9':
		return javaLibrary + version
	}
	return version
}

// CannotLogIn reports whether a request comes from nacos-client before 1.2, which ignores a user name and password.
func CannotLogIn(c *fiber.Ctx) bool {
	library := LibraryOf(c)
	version, isJava := strings.CutPrefix(library, javaLibrary)
	// The Node.js SDK, which can log in, also calls itself Nacos-Java-Client:v1.0.0. The JDK's default Accept header
	// identifies the real Java client.
	if library == javaLibrary+"1.0.0" {
		isJava = strings.HasPrefix(c.Get(fiber.HeaderAccept), "text/html")
	}
	hasNumber := strings.HasPrefix(version, "0.") || strings.HasPrefix(version, "1.")
	return library == unnumberedJava || isJava && hasNumber && older(version, "1.2")
}

// appOf returns the application name that an SDK sent with a request, or "" if it sent none. The string stays valid after
// the request.
func appOf(c *fiber.Ctx) string { return truncate(process.AppName(ClientOf(c, "", "").App), maxAgent) }

// withSender returns a writer that records the application name and the client library of the requesting SDK with each
// registration. For other callers, it returns w unchanged.
func withSender(c *fiber.Ctx, w ops.ServiceWriter) ops.ServiceWriter {
	if !ClientOf(c, "", "").SDK {
		return w
	}
	return w.FromApplication(appOf(c), truncate(LibraryOf(c), maxAgent))
}
