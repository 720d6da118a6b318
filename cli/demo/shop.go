package demo

import (
	"context"
	"crypto/rand"
	"embed"
	"net/http"
	"net/url"
	"path"
	"slices"
	"strings"

	"github.com/nacre-server/nacre/server/base/apitypes"
	"github.com/nacre-server/nacre/server/base/resource"
)

const (
	production, staging, development = "prod", "staging", "dev"

	commonFile, databaseFile, queueFile   = "common.yml", "shared-db.yml", "shared-mq.yml"
	ordersFile, gatewayFile, shippingFile = "orders.yml", "gateway.yml", "shipping.yml"
	checkoutFile, pricesFile              = "checkout.yml", "catalog-prices.json"

	stockService, reservationService, warehouseService = "StockService", "ReservationService", "WarehouseService"
)

// contents has the configurations with which the shop starts. {stage}, {level} and {secret} differ between the stages.
//
//go:embed shop
var contents embed.FS

// service is an application of the shop.
type service struct {
	name, description, owner string
	// replicas is the number of instances in production. Staging has one.
	replicas int
	// provides lists the services that each instance registers at its address. By default, that is one with the application's name.
	provides []string
	calls    []string
	// extra lists the configurations that the application reads in addition to its own file and commonFile.
	extra []string
	// unchecked means that the application has no health endpoint.
	unchecked bool
}

func services() []service {
	return []service{
		{name: "accounts", description: "Customers and logins", owner: "identity", replicas: 3, calls: []string{"mailer"}},
		{name: "cart", description: "Shopping carts", owner: "checkout", replicas: 4, calls: []string{"catalog", stockService}},
		{name: "catalog", description: "Products and prices", owner: "storefront", replicas: 4, calls: []string{stockService}, extra: []string{pricesFile}},
		{name: "checkout", description: "From cart to order", owner: "checkout", replicas: 4, calls: []string{"cart", "orders", "payments", reservationService}},
		{name: "gateway", description: "Routes and rate limits", owner: "platform", replicas: 4, calls: []string{"accounts", "cart", "catalog", "checkout", "invoices", "orders", "search"}},
		{name: "invoices", description: "Invoices and taxes", owner: "finance", replicas: 2, calls: []string{"mailer", "orders"}, extra: []string{queueFile}},
		{name: "mailer", description: "Mail to customers", owner: "platform", replicas: 2, extra: []string{queueFile}, unchecked: true},
		{name: "orders", description: "Orders and returns", owner: "checkout", replicas: 6, calls: []string{"accounts", "payments", "shipping", stockService, reservationService}, extra: []string{databaseFile, queueFile}},
		{name: "payments", description: "Payment providers and refunds", owner: "finance", replicas: 4, extra: []string{databaseFile}},
		{name: "search", description: "Product search", owner: "storefront", replicas: 3, calls: []string{"catalog"}},
		{name: "shipping", description: "Carriers and labels", owner: "warehouse", replicas: 2, calls: []string{warehouseService}, extra: []string{queueFile}},
		{
			name: "stock", description: "Stock levels and reservations", owner: "warehouse", replicas: 3, extra: []string{databaseFile},
			provides: []string{stockService, reservationService, warehouseService},
		},
	}
}

// provided returns the names of the services that the application registers.
func (s service) provided() []string {
	if s.provides == nil {
		return []string{s.name}
	}
	return s.provides
}

func (s service) file() string { return s.name + ".yml" }

func (s service) files() []string { return slices.Concat([]string{s.file(), commonFile}, s.extra) }

// stage is a namespace of the shop.
type stage struct{ id, name, logLevel string }

// seed creates the shop's namespaces, users and configurations.
func seed(ctx context.Context, c *cluster) error {
	stages := []stage{{development, "Development", "debug"}, {staging, "Staging", "debug"}, {production, "Production", "info"}}
	for _, s := range stages {
		namespace := object{"id": s.id, "name": s.name, "production": s.id == production}
		if err := c.post(ctx, adminUser, "/namespaces", url.Values{}, namespace); err != nil {
			return err
		}
	}
	for name, action := range map[string]string{"alice": "rw", "bob": "vw", "carol": "v", "ci": "rw"} {
		permissions := []apitypes.Permission{
			{Resource: production + ":*:*", Action: action}, {Resource: staging + ":*:*", Action: "rw"}, {Resource: development + ":*:*", Action: "rw"},
		}
		user := object{"name": name, "password": c.password, "permissions": permissions}
		if err := c.as(adminUser).Call(ctx, http.MethodPost, "/users", nil, user, new(struct{})); err != nil {
			return err
		}
	}
	for _, s := range stages {
		configs, err := s.configs()
		if err != nil {
			return err
		}
		query := url.Values{"namespace": {s.id}, "comment": {"Set up the shop"}}
		if err := c.post(ctx, "alice", "/changes", query, apitypes.ChangesBody{Changes: configs}); err != nil {
			return err
		}
	}
	return nil
}

func (s stage) configs() (list []apitypes.ChangeBody, _ error) {
	type file struct{ name, description, owner string }
	files := []file{
		{commonFile, "Shared by all applications", "platform"},
		{databaseFile, "Database of orders, payments and stock", "platform"},
		{queueFile, "Message broker", "platform"},
		{pricesFile, "Exchange rates and discounts, from the pricing pipeline", "storefront"},
	}
	for _, a := range services() {
		files = append(files, file{a.file(), a.description, a.owner})
	}
	for _, f := range files {
		template, err := contents.ReadFile("shop/" + f.name)
		if err != nil {
			return nil, err
		}
		content := strings.NewReplacer("{stage}", s.id, "{level}", s.logLevel, "{secret}", rand.Text()).Replace(string(template))
		format := map[string]string{".yml": "yaml", ".json": "json"}[path.Ext(f.name)]
		attributes := apitypes.GivenAttributes{Type: &format, Desc: &f.description, Owner: &f.owner}
		list = append(list, apitypes.ChangeBody{Group: resource.DefaultGroup, DataID: f.name, Content: content, GivenAttributes: attributes})
	}
	return list, nil
}
