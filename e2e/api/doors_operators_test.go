package api

func operatorWrites() area { return area{} }
