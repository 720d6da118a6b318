package api

func serviceWrites() area { return area{} }
