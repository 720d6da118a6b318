package api

func transferWrites() area { return area{} }
